// What the fakes of Git hosts share: routes, pages, and answers that get lost.

import { readSetting } from "../../../../src/core/config/settings.ts";
import type { Json } from "../../../../src/core/json/json.ts";
import { type HostSettings, hostSettings } from "../../../../src/integrations/system/git/settings.ts";
import type { FakeSystem, FakeSystemAnswer, FakeSystemCall } from "../fake.ts";
import type { FakeCommit, FakePullRequest, FakeRepository } from "./fake-repository.ts";

/** The calls by which the bot changes something that others see. */
export type FakeWrite = "commit" | "open" | "merge" | "update" | "enqueue" | "dequeue" | "close" | "deleteBranch";

export interface FakeGitHost extends FakeSystem<HostSettings> {
  readonly repository: FakeRepository;
  /** The writes that were carried out, in order. */
  readonly writes: readonly FakeWrite[];
  /** The next such write is answered with 502, after it was carried out or before. */
  loseNextAnswer(write: FakeWrite, when?: "after" | "before"): void;
  /** Runs `act` when the next such write arrives, before it is carried out. */
  beforeNext(write: FakeWrite, act: () => void): void;
}

export interface RoutedCall extends Omit<FakeSystemCall, "body"> {
  readonly body: Json;
}

/** The pattern is for "METHOD /path" below the repository. Its one group, if any, is passed on. */
export type Route = readonly [
  pattern: string,
  answer: (name: string, call: RoutedCall) => FakeSystemAnswer | undefined,
  write?: FakeWrite,
];

export const ok = (body: unknown, status = 200): FakeSystemAnswer => ({ status, body });
export const failed = (status: number, message: string): FakeSystemAnswer => ({ status, body: { message } });

/** A route that gives no answer means 404. */
export function fakeHost(repository: FakeRepository, home: string, routes: readonly Route[]): FakeGitHost {
  const writes: FakeWrite[] = [];
  const planned: { readonly write: FakeWrite; readonly what: "after" | "before" | (() => void) }[] = [];
  const patterns = routes.map(([pattern, route, write]) => ({ pattern: new RegExp(`^${pattern}$`), route, write }));
  const notFound = failed(404, "Not Found");

  function answer(call: FakeSystemCall): FakeSystemAnswer {
    const line = call.path.startsWith(home) ? `${call.method} ${call.path.slice(home.length) || "/"}` : "";
    const found = patterns.find(({ pattern }) => pattern.test(line));
    if (found === undefined) return notFound;
    if (call.method !== "GET" && !repository.isWritable) return failed(403, "Forbidden");
    const index = planned.findIndex(({ write }) => write === found.write);
    const what = index < 0 ? undefined : planned.splice(index, 1)[0]?.what;
    if (typeof what === "function") what();
    if (what === "before") return failed(502, "Bad Gateway");
    const given =
      found.route(found.pattern.exec(line)?.[1] ?? "", { ...call, body: (call.body ?? null) as Json }) ?? notFound;
    if (found.write !== undefined && given.status < 300) writes.push(found.write);
    return what === "after" ? failed(502, "Bad Gateway") : given;
  }

  return {
    repository,
    writes,
    answer,
    settings: readSetting(hostSettings, { repositories: [{ name: repository.name }] }),
    loseNextAnswer: (write, what = "after") => void planned.push({ write, what }),
    beforeNext: (write, what) => void planned.push({ write, what }),
  };
}

export function pageOf<T>(items: readonly T[], { query }: RoutedCall): readonly T[] {
  const size = Math.min(Number(query.get("per_page") ?? query.get("limit") ?? 20), 100);
  const page = Number(query.get("page") ?? 1);
  return items.slice((page - 1) * size, page * size);
}

/** For a route whose group is the number of a pull request. */
export function onPull(
  { pullRequests }: FakeRepository,
  answer: (pull: FakePullRequest, call: RoutedCall) => FakeSystemAnswer,
): Route[1] {
  return (number, call) => {
    const pull = pullRequests[Number(number) - 1];
    return pull && answer(pull, call);
  };
}

/** As GitHub and Gitea list it. */
export function shownCommit({ id, parents, message, author }: FakeCommit) {
  return { sha: id, parents: parents.map((sha) => ({ sha })), commit: { message, author: { name: author } } };
}
