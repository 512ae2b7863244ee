// The best way in which this browser can get a camera's picture.

export type Way = 'webrtc' | 'mp4' | 'stills';

export interface Abilities {
  webrtc: { h264: boolean; h265: boolean };
  mp4: { h264: boolean; h265: boolean };
}

export function abilities(): Abilities {
  const codecs = globalThis.RTCRtpReceiver?.getCapabilities?.('video')?.codecs ?? [];
  const has = (name: string) => codecs.some((one) => one.mimeType.toLowerCase() === name);
  const plays = (codec: string) => (
    globalThis.MediaSource?.isTypeSupported(`video/mp4; codecs="${codec}"`) ?? false
  );
  return {
    webrtc: { h264: has('video/h264'), h265: has('video/h265') },
    mp4: { h264: plays('avc1.42e01f'), h265: plays('hvc1.1.6.L120.90') },
  };
}

export interface Coding {
  isH265: boolean;
  hasBFrames: boolean;
}

/** `isBlocked`: WebRTC has just failed. What a way cannot carry, the node replaces by H.264. */
export function wayOf({ webrtc, mp4 }: Abilities, coding: Coding, isBlocked: boolean): Way {
  const codec = coding.isH265 ? 'h265' : 'h264';
  const isMp4Better = mp4[codec] && (coding.hasBFrames || !webrtc[codec]);
  if (webrtc.h264 && !isBlocked && !isMp4Better) return 'webrtc';
  return mp4.h264 ? 'mp4' : 'stills';
}
