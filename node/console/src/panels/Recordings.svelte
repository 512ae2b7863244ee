<!-- The recordings view. Its code is loaded when it is opened; the heading is there at once,
     so that it can take the focus. -->
<script lang="ts">
  import Empty from '../parts/Empty.svelte';
  import { t } from '../words/i18n.svelte';
</script>

<section class="panel" aria-labelledby="detail-title" data-testid="recordings">
  <div class="panel-head">
    <h2 id="detail-title" tabindex="-1">{t('recordings.title')}</h2>
  </div>
  {#await import('./RecordingList.svelte')}
    <Empty title={t('app.loading')} icon="dots" testid="recordings-loading" />
  {:then { default: RecordingList }}
    <RecordingList />
  {:catch}
    <Empty
      title={t('recordings.notLoaded')} text={t('recordings.notLoadedWhat')} icon="broken"
      testid="recordings-not-loaded"
    >
      <button type="button" onclick={() => location.reload()}>{t('recordings.reload')}</button>
    </Empty>
  {/await}
</section>
