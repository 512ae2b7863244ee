<!-- A text as a QR code. It is dark on light by night too, as scanners expect. -->
<script lang="ts">
  import { encode } from 'uqr';

  /** The quiet zone of ISO/IEC 18004, in modules. */
  const BORDER = 4;

  let { text, label }: { text: string; label: string } = $props();
  const { size, data } = $derived(encode(text, { ecc: 'M', border: BORDER }));
  const path = $derived(data.flatMap((row, y) => (
    row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : ''))
  )).join(''));
</script>

<svg viewBox="0 0 {size} {size}" role="img" aria-label={label} data-testid="qr-code">
  <rect width={size} height={size} /><path d={path} />
</svg>

<style>
  svg {
    width: min(18rem, 100%);
    margin-inline: auto;
    shape-rendering: crispEdges;
  }

  rect {
    fill: var(--picture-ink);
  }

  path {
    fill: var(--picture);
  }
</style>
