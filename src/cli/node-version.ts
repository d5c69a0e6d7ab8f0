// Says whether this Node can run the program. npm only warns of an old one, and a library would then fail without saying why.

const minMajor = 26;

/** Returns the message for a Node that does not fit, or null. */
export function checkNodeVersion(version: string, hasTemporal = "Temporal" in globalThis): string | null {
  const fix = "Install it from https://nodejs.org/.";
  if (Number.parseInt(version, 10) < minMajor)
    return `Countersign needs Node ${minMajor} or newer, and this is ${version}. ${fix}`;
  return hasTemporal ? null : `Countersign needs a Node with Temporal, and this one was built without it. ${fix}`;
}
