/** Shows a stream, or with `null` nothing. Call it as often as you like. */
export function play(video: HTMLVideoElement, stream: MediaStream | null): void {
  if (video.srcObject !== stream) {
    // Mobiles play a video inside the page, and without a tap, only with these.
    video.muted = true;
    for (const name of ['playsinline', 'x5-playsinline']) video.setAttribute(name, '');
    video.srcObject = stream;
  }
  if (stream && video.paused) Promise.resolve(video.play()).catch(() => {});
}
