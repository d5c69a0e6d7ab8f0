// The schemas of the answers that several Git hosts give in the same form.

import type { Parsed, Zod } from "../answer-schema.ts";

export const objectIdPattern = /^([0-9a-f]{40}|[0-9a-f]{64})$/;
export const objectId = (z: Zod) => z.string().check(z.regex(objectIdPattern));

/** An empty project of GitLab has none. */
export const defaultBranch = (z: Zod) => z.object({ default_branch: z.nullable(z.string()) });

/** Gitea leaves out the content of a large file. */
export const blob = (z: Zod) => z.object({ content: z.nullable(z.string()) });

/** Of GitHub and Gitea, as all that follow. */
export const treeEntry = (z: Zod) => z.object({ path: z.nonEmpty(), mode: z.nonEmpty(), sha: objectId(z) });

const commitIds = (z: Zod) => ({ sha: objectId(z), parents: z.listOrNull(z.object({ sha: objectId(z) })) });

const commitText = (z: Zod) => ({
  message: z.string(),
  author: z.nullable(z.object({ name: z.optional(z.string()) })),
});

/** As the Git database has it. */
export const commit = (z: Zod) => z.object({ ...commitIds(z), ...commitText(z) });
export type Commit = Parsed<typeof commit>;

/** A list has the message and the author one level down. */
export const listedCommit = (z: Zod) =>
  z.pipe(
    z.object({ ...commitIds(z), commit: z.object(commitText(z)) }),
    z.transform(({ commit: text, ...ids }): Commit => ({ ...ids, ...text })),
  );

export const pullRequest = (z: Zod) =>
  z.object({
    number: z.id(),
    html_url: z.string(),
    state: z.string(),
    merged: z.boolean(),
    merge_commit_sha: z.nullable(z.string()),
    created_at: z.timeMs(),
    head: z.object({ sha: z.string() }),
    base: z.object({ ref: z.nonEmpty() }),
  });
export type PullRequest = Parsed<typeof pullRequest>;
