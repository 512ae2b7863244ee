// The part of `make accept-video` in which other programs watch.
import { isColour, judge, PATIENCE_S } from './video-judge.mjs';
import { ORIGIN, SOURCES, until } from './video-sources.mjs';

/** The colour at the same point as in a browser, as FFmpeg decodes it. */
export function decodes(stage, input, { colour }) {
  const seen = [...stage.ffmpeg('-frames 1 -vf scale=16:16 -pix_fmt rgb24 -f rawvideo -', input)];
  const point = seen.slice((6 * 16 + 12) * 3).slice(0, 3);
  return isColour(point, colour);
}

async function strangers(stage) {
  const token = stage.token();
  const [h264, h265] = SOURCES;
  await judge('mediamtx watches by WHEP', async () => {
    stage.mediamtx('viewer', 18_555, `  seen:\n${stage.whepSource(h264.id)}`);
    const input = ['-rtsp_transport', 'tcp', '-i', 'rtsp://127.0.0.1:18555/seen'];
    await until('its picture', PATIENCE_S, () => decodes(stage, input, h264));
  });
  await judge('FFmpeg plays H.265 as MP4', async () => {
    const url = `${ORIGIN}/api/v1/cameras/live.mp4?cameras=${h265.id}&sound=${h265.id}&h265=true`;
    const input = ['-tls_verify', '0', '-headers', `Authorization: Bearer ${token}\r\n`, '-i', url];
    await until('its picture', PATIENCE_S, () => decodes(stage, input, h265));
  });
}

export const PARTS = { strangers };
