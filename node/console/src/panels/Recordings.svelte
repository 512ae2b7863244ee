<!-- The recordings view, loaded when it is opened. -->
<script lang="ts">
  import LazyPanel from '../parts/LazyPanel.svelte';
  import { t } from '../words/i18n.svelte';
</script>

<LazyPanel
  name="recordings" words={(key) => t(`recordings.${key}`)}
  advice={t('recordings.notLoadedWhat')} code={import('./RecordingList.svelte')}
>
  {#snippet children(RecordingList)}<RecordingList />{/snippet}
</LazyPanel>
