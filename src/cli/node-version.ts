// Says whether this Node is too old. npm only warns of that, and a library would then fail without saying why.

const minMajor = 26;

/** Returns the message for a Node that is too old, or null. */
export function checkNodeVersion(version: string): string | null {
  if (Number.parseInt(version, 10) >= minMajor) return null;
  return `Countersign needs Node ${minMajor} or newer, and this is ${version}. Install it from https://nodejs.org/.`;
}
