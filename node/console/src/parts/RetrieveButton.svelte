<!-- Takes one parked call at the console's telephone. -->
<script lang="ts">
  import type { CallLine } from '../contract';
  import { whose } from '../state/acts';
  import { phone } from '../state/phone.svelte';
  import { t } from '../words/i18n.svelte';
  import Icon from './Icon.svelte';

  let { call, testid }: { call: CallLine; testid: string } = $props();
</script>

{#if phone.standing === 'on'}
  <button
    type="button" onclick={() => phone.retrieve(call.id)} data-testid={testid}
    aria-label={t('phone.retrieveOf', { who: whose(call.from, call.from_name) })}
  >
    <Icon name="phone" size={14} />{t('phone.retrieve')}
  </button>
{/if}
