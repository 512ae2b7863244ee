<!-- A view whose code is loaded when it is opened. The heading is there at once, so that it can take
     the focus. -->
<script lang="ts" generics="View">
  import type { Snippet } from 'svelte';
  import { t } from '../words/i18n.svelte';
  import Empty from './Empty.svelte';

  interface Props {
    name: string;
    words: (key: 'title' | 'notLoaded') => string;
    code: Promise<{ default: View }>;
    children: Snippet<[View]>;
  }
  let { name, words, code, children }: Props = $props();
</script>

<section class="panel" aria-labelledby="detail-title" data-testid={name}>
  <div class="panel-head">
    <h2 id="detail-title" tabindex="-1">{words('title')}</h2>
  </div>
  {#await code}
    <Empty title={t('app.loading')} testid="{name}-loading" />
  {:then loaded}
    {@render children(loaded.default)}
  {:catch}
    <Empty title={words('notLoaded')} testid="{name}-not-loaded">
      <button type="button" onclick={() => location.reload()}>{t('recordings.reload')}</button>
    </Empty>
  {/await}
</section>

<style>
  section:has(:global([data-beside-heading])) {
    display: grid;
    grid-template: auto minmax(0, 1fr) / auto minmax(0, 1fr);
  }

  .panel-head {
    padding-right: 0;
  }

  /* The view shows its own title. The heading stays for the focus and screen readers. */
  section:has(:global([data-own-heading])) > .panel-head {
    position: absolute;
    clip-path: inset(50%);
  }

  /* The links to the parts need the whole width, and the rail names the page. */
  @container page (width < 36rem) {
    section:has(:global([data-beside-heading] > *)) .panel-head {
      width: 0;
      padding: 0;
      overflow: hidden;
      white-space: nowrap;
    }
  }
</style>
