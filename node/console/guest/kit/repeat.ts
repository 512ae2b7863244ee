/** Runs `work` again and again, never twice at once. Returns what cuts a rest short. */
export function repeat(restMs: () => number, work: () => Promise<void>): () => void {
  let [isWanted, endRest] = [false, () => {}];
  void Promise.resolve().then(async () => {
    for (;;) {
      isWanted = false;
      await work().catch((error) => console.error(error));
      if (isWanted) continue;
      await new Promise<void>((resolve) => {
        endRest = resolve;
        setTimeout(resolve, restMs());
      });
    }
  });
  return () => {
    isWanted = true;
    endRest();
  };
}
