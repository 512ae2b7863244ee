// A patrol's report in `make accept-video`, on a page that is opened without coverage.
import { writeFileSync } from 'node:fs';

import { isAccessible } from './common.mjs';
import { api, issue, must, PLACE } from './video-field-mobile.mjs';
import { isColour, judge, PATIENCE_S } from './video-judge.mjs';
import { until } from './video-sources.mjs';

const PHOTO_COLOUR = [40, 120, 200];

async function fillIn(stage, { page, press, shoot }) {
  stage.ffmpeg('-f lavfi -i color=0x2878c8:s=3000x4000 -frames 1 photo.jpg');
  await press('report');
  await press('danger-piping');
  await page.getByTestId('field-chainage').fill('12+300');
  await page.getByTestId('field-remark').fill('堤脚冒浑水 <b>');
  const [chooser] = await Promise.all([page.waitForEvent('filechooser'), press('photo')]);
  await chooser.setFiles(`${stage.folder}/photo.jpg`);
  await press('voice');
  await page
    .getByTestId('field-voice')
    .filter({ hasText: /[3-9] 秒/ })
    .click();
  await page.getByTestId('field-voice-remove').waitFor();
  await shoot('form');
  await isAccessible(page, 'main');
  await press('submit');
}

async function hasItsFiles(stage, { id }) {
  writeFileSync(`${stage.folder}/arrived.jpg`, await api(stage, `patrol-reports/${id}/photos/0`));
  const pixels = stage.ffmpeg('-i arrived.jpg -pix_fmt rgb24 -f rawvideo -');
  must(
    pixels.length === 1_200 * 1_600 * 3 && isColour(pixels, PHOTO_COLOUR),
    `a photograph of ${pixels.length / 3} pixels`,
  );
  writeFileSync(`${stage.folder}/arrived.webm`, await api(stage, `patrol-reports/${id}/voice`));
  const sound = stage.ffmpeg('-i arrived.webm -ar 8000 -ac 1 -f s16le -');
  must(
    sound.length > 2 * 16_000 && sound.some(Boolean),
    `a voice note of ${sound.length / 16_000} s`,
  );
}

export async function reportsOffline(stage, name, way, mobile) {
  const { page, radio, says, open, shoot } = mobile;
  const link = await issue(stage, way);
  const row = (state) =>
    page.locator(`[data-testid="field-reports"] [data-state="${state}"]`).waitFor();
  const arrived = async () =>
    (await api(stage, 'patrol-reports')).reports.filter((one) => one.link === link.id);
  const alarms = async () =>
    Object.values(await api(stage, 'alarms'))
      .flat()
      .filter((one) => one?.kind === 'dyke_danger');
  const before = (await alarms()).length;
  await judge(`${name}: the page opens without coverage, and keeps a report`, async () => {
    await open(link.url);
    await until('its worker', PATIENCE_S, () =>
      page.evaluate(async () => Boolean((await navigator.serviceWorker.getRegistration())?.active)),
    );
    radio.cut();
    await open(link.url);
    await says('offline');
    await fillIn(stage, mobile);
    await row('waiting');
    await open(link.url);
    await row('waiting');
    await shoot('queued');
    must((await arrived()).length === 0, 'the report has crossed the cut');
  });
  const mendedMs = Date.now();
  radio.mend();
  await judge(
    `${name}: the report arrives once, with its files, and raises its alarm`,
    async () => {
      await row('delivered');
      await open(link.url);
      await says('ready');
      await shoot('reported');
      const [report, ...more] = await arrived();
      const isRight =
        report.danger === 'piping' &&
        report.chainage === 'K12+300' &&
        report.remark === '堤脚冒浑水 <b>' &&
        Math.abs(report.position?.lat - PLACE.latitude) < 1e-5 &&
        report.made_ms < mendedMs;
      must(isRight && more.length === 0, JSON.stringify([report, more]));
      await hasItsFiles(stage, report);
      const raised = await alarms();
      must(
        raised.length === before + 1 &&
          raised.some(({ id, level }) => id === report.alarm && level === 'red'),
        JSON.stringify(raised),
      );
    },
  );
}
