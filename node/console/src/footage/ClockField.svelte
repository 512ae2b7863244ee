<!-- A time of day with seconds. The browser's own field shows 12 hours wherever its system does. -->
<script lang="ts">
  import { atTime } from './bar';
  import { w } from './words';

  interface Props {
    label: string;
    testid: string;
    value?: string;
    onchange: (text: string) => void;
  }
  let { label, testid, value = '', onchange }: Props = $props();

  function changed({ currentTarget: field }: { currentTarget: HTMLInputElement }) {
    if (field.value !== '' && atTime(0, field.value) === null) {
      field.setCustomValidity(w('noTime'));
      return void field.reportValidity();
    }
    const text = field.value;
    field.value = value;
    onchange(text);
  }
</script>

<input
  class="num" inputmode="numeric" autocomplete="off" size="9" {value} placeholder={label}
  aria-label={label} data-testid={testid} onchange={changed}
  oninput={(event) => event.currentTarget.setCustomValidity('')}
/>
