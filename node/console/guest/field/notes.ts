// The lines below the button: what is waiting, and what is amiss.

import { say } from '../kit/language';
import { adviceFor } from '../kit/obstacle';
import type { Position } from './position';
import type { Unit } from './unit';
import { duration, WORDS } from './words';

export function positionNote({ place, obstacle }: Position): string {
  if (place)
    return say([
      `已定位，误差约 ${place.accuracy_m} 米`,
      `Position known to about ${place.accuracy_m} m`,
    ]);
  return obstacle ? say(WORDS.noPosition) + say(adviceFor(obstacle)) : say(WORDS.locating);
}

/** What the person has to act on. */
export function warningsOf({ camera, backlogState }: Unit): string[] {
  const { waitingMs, isUploading, lostMs, fault } = backlogState;
  const [waiting, lost] = [say(duration(waitingMs)), say(duration(lostMs))];
  return [
    camera.obstacle && say(['摄像头：', 'Camera: ']) + say(adviceFor(camera.obstacle)),
    camera.state === 'on' && !camera.hasSound && say(WORDS.noSound),
    fault && say(WORDS[fault]),
    waitingMs > 0 &&
      say(
        isUploading
          ? [`正在补传录像，还剩 ${waiting}`, `Delivering the recording: ${waiting} left`]
          : [`手机里有 ${waiting}录像待补传`, `${waiting} of recording wait on this phone`],
      ),
    lostMs > 0 &&
      say([`有 ${lost}录像损坏，未能补传`, `${lost} of recording were damaged, and are lost`]),
  ].filter((line): line is string => Boolean(line));
}

export function notesOf({ camera, screen, position }: Unit): string[] {
  if (!camera.isWanted) return [];
  return [say(screen.isHeld ? WORDS.keepOn : WORDS.keepAwake), positionNote(position)];
}
