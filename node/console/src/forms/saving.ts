// Hands a file to the browser, which saves it.

/** The browser does not say when it has saved the file. */
const RELEASE_DELAY_MS = 60_000;

export function saveFile(file: File, name = file.name) {
  const href = URL.createObjectURL(file);
  Object.assign(document.createElement('a'), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), RELEASE_DELAY_MS);
}
