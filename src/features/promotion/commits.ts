// Lists the commits between two versions of an image, for the card of a promotion.

import { withTimeout } from "../../core/async/timeout.ts";
import type { ObjectRef } from "../../core/kube/kube.ts";
import type { Person } from "../../core/person.ts";
import { chartRepositoriesFor } from "../../core/ports/chart-system.ts";
import type { CommitList } from "../../core/ports/git.ts";
import { isRefusal } from "../../core/refusal.ts";
import { redact } from "../../core/secrets/secrets.ts";
import { oneLine } from "../../core/text/one-line.ts";
import { counted } from "../../core/text/plural.ts";
import type { Deps } from "../../dispatch/deps.ts";
import { fullRepository, parseImage } from "../../kubernetes/images.ts";
import { checksPort } from "../checks/port.ts";
import type { Build, Promotions } from "./model/port.ts";

type CommitDeps = Pick<Deps, "systems" | "verbs" | "clusters" | "policy" | "clock" | "store">;
type Versions = Parameters<Promotions["commitLines"]>[1];

const commitsShown = 10;
/** The list is only informative, so a slow host must not delay the request. */
const listWithinMs = 8_000;
const notListedNote = "The commits between the two versions could not be read.";

export function makeCommitLines(deps: CommitDeps, person: Person): Promotions["commitLines"] {
  return async (workload, versions) =>
    deps.systems.repositories().length === 0
      ? []
      : withTimeout(deps.clock, listWithinMs, commitLines(deps, { person, workload }, versions), () => [notListedNote]);
}

async function commitLines(
  deps: CommitDeps,
  { person, workload }: { readonly person: Person; readonly workload: ObjectRef },
  versions: Versions,
): Promise<readonly string[]> {
  const [from, to] = await Promise.all([
    findOrigin(deps, workload, versions.from),
    findOrigin(deps, workload, versions.to),
  ]);
  if (from === null || to === null || from.revision === to.revision) return [];
  // Both images must name the repository. Otherwise whoever deploys to staging could read any configured repository.
  const repository = deps.systems.repositories().find((repo) => repo.matches(from.source) && repo.matches(to.source));
  if (repository === undefined) return [];
  const [system = ""] = repository.system.split("/");
  const place = {
    kind: "system",
    system,
    cluster: workload.cluster,
    of: { kind: "object", object: workload },
  } as const;
  if (checksPort(deps, person).denies("versions", [place]) !== null) return [];
  const [addedCommits, removedCommits] = await Promise.all([
    repository.commitsBetween(from.revision, to.revision),
    repository.commitsBetween(to.revision, from.revision),
  ]);
  if (isRefusal(addedCommits) || isRefusal(removedCommits)) return [notListedNote];
  const basis = from.isOfImage && to.isOfImage ? "" : ", by the workloads' annotations";
  const where = `of ${repository.settings.name}${basis}`;
  return [...formatCommits("It brings", where, addedCommits), ...formatCommits("It takes away", where, removedCommits)];
}

interface Origin {
  readonly source: string;
  readonly revision: string;
  readonly isOfImage: boolean;
}

async function findOrigin({ systems }: CommitDeps, { cluster }: ObjectRef, build: Build): Promise<Origin | null> {
  const { tag, digest } = parseImage(build.image);
  const image = { repository: fullRepository(build.image), version: digest || tag || "latest" };
  for (const registry of chartRepositoriesFor(systems, cluster)) {
    const found = parseOrigin((await registry.imageLabels?.(image)) ?? {});
    if (found !== null) return { ...found, isOfImage: true };
  }
  const found = parseOrigin(build.annotations);
  return found && { ...found, isOfImage: false };
}

/** The revision becomes part of an address, so it must be a commit's full id. */
function parseOrigin(labels: Build["annotations"]): Omit<Origin, "isOfImage"> | null {
  const { "org.opencontainers.image.source": source, "org.opencontainers.image.revision": revision = "" } = labels;
  return source !== undefined && /^[0-9a-f]{40,64}$/.test(revision) ? { source, revision } : null;
}

function formatCommits(lead: string, where: string, { commits, isComplete }: CommitList): readonly string[] {
  if (commits.length === 0) return [];
  const lines = commits.slice(0, commitsShown).map(({ id, message, author }) => {
    const [subject = ""] = redact(message).split("\n");
    return `• ${id.slice(0, 7)} ${oneLine(subject, 80)} (${oneLine(redact(author), 40)})`;
  });
  const count = `${isComplete ? "" : "more than "}${counted(commits.length, "commit")}`;
  return [`${lead} ${count} ${where}${commits.length > commitsShown ? ", the newest first" : ""}:`, ...lines];
}
