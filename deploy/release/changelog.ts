// Takes the notes of one version from the changelog.

/** Throws if the version has no section, or its heading says more, such as "(unreleased)". */
export function notesOf(changelog: string, version: string): string {
  const [, ...sections] = changelog.replaceAll("\r\n", "\n").split(/^## /m);
  const notes = sections
    .find((section) => section.startsWith(`${version}\n`))
    ?.slice(version.length)
    .trim();
  if (!notes) throw new Error(`CHANGELOG.md has no section “## ${version}”. Say what users gain and must do.`);
  return notes;
}
