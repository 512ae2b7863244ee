<!-- The administration. Its code is loaded when it is opened; the heading is there at once, so that
     it can take the focus. -->
<script lang="ts">
  import Empty from '../parts/Empty.svelte';
  import { t } from '../words/i18n.svelte';

  let { section }: { section: string } = $props();
</script>

<section class="panel" aria-labelledby="detail-title" data-testid="admin">
  <div class="panel-head">
    <h2 id="detail-title" tabindex="-1">{t('admin.title')}</h2>
  </div>
  {#await import('../admin/Workspace.svelte')}
    <Empty title={t('app.loading')} icon="dots" testid="admin-loading" />
  {:then { default: Workspace }}
    <Workspace {section} />
  {:catch}
    <Empty title={t('admin.notLoaded')} icon="broken" testid="admin-not-loaded">
      <button type="button" onclick={() => location.reload()}>{t('recordings.reload')}</button>
    </Empty>
  {/await}
</section>
