// A Git repository in memory, with pull requests, checks and protection. The fakes of all hosts answer from it.

import { objectId } from "../../../../src/integrations/system/git/files.ts";
import { modes } from "../../../../src/integrations/system/git/host.ts";

export interface FakeFile {
  readonly content: Buffer;
  readonly mode: string;
  readonly id: string;
}

export interface FakeCommit {
  readonly id: string;
  readonly parents: readonly string[];
  readonly message: string;
  readonly author: string;
  readonly files: ReadonlyMap<string, FakeFile>;
}

/** Path → content. null removes the file. A file keeps its mode unless one is given. */
export type FakeChanges = Readonly<Record<string, string | { content: string | Buffer; mode?: string } | null>>;
export type FakeCheckState = "pending" | "passed" | "failed";

export interface FakePullRequest {
  readonly number: number;
  readonly branch: string;
  readonly title: string;
  readonly body: string;
  base: string;
  head: string;
  state: "open" | "merged" | "closed";
  mergedAs: string | null;
  review: "approved" | "changes" | null;
  queue?: "queued" | "removed";
  /** Long ago, so that nothing waits for `checksStartWithin`. */
  createdAtMs: number;
}

/** A protected branch takes only pull requests. The bot is an admin, so the fakes let it bypass all of this. */
export interface FakeProtection {
  readonly checks?: readonly string[];
  readonly needsReview?: boolean;
  readonly needsUpToDate?: boolean;
  readonly needsSignatures?: boolean;
  /** Gitea has none. A test plays the queue: it merges the pull request, or marks it as removed. */
  readonly hasQueue?: boolean;
}

export interface FakeAuthorship {
  readonly message?: string;
  readonly author?: string;
}

export const fakeBot = "countersign";

export class FakeRepository {
  readonly name: string;
  readonly defaultBranch = "main";
  readonly commits = new Map<string, FakeCommit>();
  /** Branch → its head. */
  readonly branches = new Map<string, string>();
  readonly pullRequests: FakePullRequest[] = [];
  readonly protections = new Map<string, FakeProtection>();
  /** Commit → check → its state. */
  readonly checks = new Map<string, Map<string, FakeCheckState>>();
  /** Every run of every check, oldest first. */
  readonly runs: { readonly commit: string; readonly name: string; readonly state: FakeCheckState }[] = [];
  mergeMethods: readonly ("merge" | "squash" | "rebase")[] = ["merge", "squash", "rebase"];
  isWritable = true;
  isArchived = false;
  readonly #listeners = new Set<(branch: string, commit: FakeCommit) => void>();

  constructor(name = "acme/deploy", files: FakeChanges = { "README.md": "# Deployments\n" }) {
    this.name = name;
    this.branches.set(this.defaultBranch, this.store([], files, { message: "Start" }).id);
  }

  /** The commit that a branch or an id names. */
  find(ref: string): FakeCommit | undefined {
    return this.commits.get(this.branches.get(ref) ?? ref);
  }

  get(ref: string): FakeCommit {
    const found = this.find(ref);
    if (found === undefined) throw new Error(`${this.name} has no ${ref}`);
    return found;
  }

  read(ref: string, path: string): string | null {
    return this.get(ref).files.get(path)?.content.toString() ?? null;
  }

  /** A commit and its ancestors, newest first. */
  log(ref: string): readonly FakeCommit[] {
    const ids = new Set([this.get(ref).id]);
    for (const id of ids) for (const parent of this.get(id).parents) ids.add(parent);
    return [...this.commits.values()].filter(({ id }) => ids.has(id)).reverse();
  }

  between(from: string, to: string): readonly FakeCommit[] {
    const known = new Set(this.log(from));
    return this.log(to).filter((one) => !known.has(one));
  }

  /** Makes a commit on the first parent's files, and moves no branch. */
  store(parents: readonly string[], changes: FakeChanges, by: FakeAuthorship = {}): FakeCommit {
    const { message = "Change files", author = "Somebody Else" } = by;
    const files = new Map(parents[0] === undefined ? [] : this.get(parents[0]).files);
    for (const [path, change] of Object.entries(changes)) {
      const given = typeof change === "string" ? { content: change } : change;
      const content = Buffer.from(given?.content ?? "");
      const mode = given?.mode ?? files.get(path)?.mode ?? modes.file;
      if (given === null) files.delete(path);
      else files.set(path, { content, mode, id: objectId("blob", content) });
    }
    const listed = [...files].map(([path, { mode, id }]) => [path, mode, id]);
    const id = objectId("commit", Buffer.from(JSON.stringify([this.commits.size, parents, message, listed])));
    this.commits.set(id, { id, parents, message, author, files });
    return this.get(id);
  }

  /** Somebody's commit to a branch. A new branch starts from the default one. */
  push(branch: string, changes: FakeChanges, by?: FakeAuthorship): FakeCommit {
    const commit = this.store([(this.find(branch) ?? this.get(this.defaultBranch)).id], changes, by);
    this.setBranch(branch, commit.id);
    return commit;
  }

  setBranch(branch: string, id: string): void {
    this.branches.set(branch, id);
    for (const pull of this.#openFrom(branch)) Object.assign(pull, { head: id }, pull.queue && { queue: "removed" });
    for (const listener of this.#listeners) listener(branch, this.get(id));
  }

  deleteBranch(branch: string): boolean {
    for (const pull of this.#openFrom(branch)) pull.state = "closed";
    return this.branches.delete(branch);
  }

  /** Calls `listener` whenever a branch is created or moves. Returns what ends that. */
  onPush(listener: (branch: string, commit: FakeCommit) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  setCheck(ref: string, name: string, state: FakeCheckState): void {
    const { id } = this.get(ref);
    this.runs.push({ commit: id, name, state });
    this.checks.set(id, new Map(this.checks.get(id)).set(name, state));
  }

  /** null if the branch has an open one. */
  open(wanted: Pick<FakePullRequest, "branch" | "base" | "title" | "body">): FakePullRequest | null {
    if (this.#openFrom(wanted.branch).length > 0) return null;
    const [number, head] = [this.pullRequests.length + 1, this.get(wanted.branch).id];
    const pull: FakePullRequest = {
      ...wanted,
      number,
      head,
      state: "open",
      mergedAs: null,
      review: null,
      createdAtMs: 0,
    };
    this.pullRequests.push(pull);
    return pull;
  }

  /** What a pull request changes since it left its base. Any change of the same file there is a conflict. */
  compare({ base, head }: FakePullRequest): { start: string; paths: readonly string[]; hasConflict: boolean } {
    const inBase = new Set(this.log(base));
    const start = this.log(head).find((one) => inBase.has(one)) ?? this.get(base);
    const differs = (ref: string, path: string) => this.get(ref).files.get(path)?.id !== start.files.get(path)?.id;
    const all = new Set([...start.files.keys(), ...this.get(head).files.keys()]);
    const paths = [...all].filter((path) => differs(head, path));
    return { start: start.id, paths, hasConflict: paths.some((path) => differs(base, path)) };
  }

  /** What the protection of its base still asks for. */
  lacks({ base, head, review }: FakePullRequest): "checks" | "review" | null {
    const { checks = [], needsReview = false } = this.protections.get(base) ?? {};
    if (checks.some((name) => this.checks.get(head)?.get(name) !== "passed")) return "checks";
    return needsReview && review !== "approved" ? "review" : null;
  }

  /** Whether its base has moved, and takes only branches that are up to date. */
  isBehind({ base, head }: FakePullRequest): boolean {
    return this.protections.get(base)?.needsUpToDate === true && this.between(head, base).length > 0;
  }

  /** Brings its branch up to date, as a host does. */
  update(pull: FakePullRequest, method: "merge" | "rebase"): FakeCommit {
    const [own, base] = [this.get(pull.head), this.get(pull.base)];
    const files = new Map(base.files);
    for (const path of this.compare(pull).paths) files.set(path, own.files.get(path) as FakeFile);
    const removed = [...own.files.keys()].map((path) => [path, null] as const);
    const commit =
      method === "merge"
        ? this.store([own.id, base.id], Object.fromEntries([...removed, ...files]), { message: `Merge ${pull.base}` })
        : this.store([base.id], Object.fromEntries(files), own);
    this.setBranch(pull.branch, commit.id);
    return commit;
  }

  /** Merges whatever the protection says. Only the method `merge` gives two parents. */
  merge(pull: FakePullRequest, method = "merge", by: FakeAuthorship = {}): FakeCommit {
    const { files, message } = this.get(pull.head);
    const changes = Object.fromEntries(this.compare(pull).paths.map((path) => [path, files.get(path) ?? null]));
    const parents = [this.get(pull.base).id, ...(method === "merge" ? [pull.head] : [])];
    const commit = this.store(parents, changes, {
      message: method === "merge" ? `Merge ${pull.branch}` : message,
      ...by,
    });
    Object.assign(pull, { state: "merged", mergedAs: commit.id });
    this.setBranch(pull.base, commit.id);
    return commit;
  }

  #openFrom(branch: string): readonly FakePullRequest[] {
    return this.pullRequests.filter((one) => one.branch === branch && one.state === "open");
  }
}
