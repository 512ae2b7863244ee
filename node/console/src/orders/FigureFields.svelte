<!-- The four figures of an order or of its report, as text. -->
<script lang="ts">
  import { FIGURES, type Figure, type TypedFigures } from './contract';
  import { w } from './words';

  interface Props {
    typed: TypedFigures;
    oninput: (figure: Figure, text: string) => void;
    first?: boolean;
  }

  let { typed, oninput, first = false }: Props = $props();
</script>

<div class="pair">
  {#each FIGURES as figure, at (figure)}
    <label class="field">
      {w(`figure.${figure}`)}
      <input
        type="text" inputmode="decimal" autocomplete="off" data-field={figure}
        data-first={first && at === 0 ? '' : undefined}
        bind:value={() => typed[figure], (text) => oninput(figure, text)}
      />
    </label>
  {/each}
</div>
