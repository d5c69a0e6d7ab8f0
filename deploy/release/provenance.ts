// Says which commit a release was built from, and by which run, as the predicate of SLSA Provenance v1.
import type { Target } from "./target.ts";

export function provenanceOf({ source, tag, commit, builder }: Target): string {
  const ref = `refs/tags/${tag}`;
  return JSON.stringify({
    buildDefinition: {
      buildType: `${source}/blob/${tag}/docs/develop/releases.md`,
      externalParameters: { source, ref },
      resolvedDependencies: [{ uri: `git+${source}@${ref}`, digest: { gitCommit: commit } }],
    },
    runDetails: {
      builder: { id: builder.id },
      metadata: builder.run === null ? {} : { invocationId: builder.run },
    },
  });
}
