// Starts the demo's fake Gitea, on which the checks of each pull request pass after a moment.

import type { AddressInfo } from "node:net";
import { join } from "node:path";
import type { ObjectAccess } from "../cluster/objects.ts";
import { fakeGitea } from "../fakes/gitea/fake.ts";
import type { FakeSystem } from "../fakes/system/fake.ts";
import type { FakeRepository } from "../fakes/system/git/fake-repository.ts";
import type { HostedRepository } from "../gitops/hosted.ts";
import { appsNamespace } from "../gitops/seed.ts";
import { closeServer, serve } from "../systems.ts";
import { hostedFrom } from "./follow.ts";
import { loadRepository, saveRepository } from "./persistence.ts";
import { gitPortVariable } from "./section.ts";
import { applicationOf } from "./seed.ts";

export interface DemoGit {
  readonly hosted: HostedRepository;
  /** Its port, by the variable that the configuration names. */
  readonly named: (variable: string) => string | undefined;
  stop(): Promise<void>;
}

const check = "ci/validate";

export async function startDemoGit(directory: string, checksMs: number): Promise<DemoGit> {
  const file = join(directory, "repository.json");
  const repository = loadRepository(file);
  repository.protections.set(repository.defaultBranch, { checks: [check] });
  saveRepository(file, repository);
  const [host, updateChecks] = [fakeGitea(repository), checksOf(repository, checksMs)];
  const answer: FakeSystem["answer"] = (call) => {
    updateChecks();
    const given = host.answer(call);
    // Before the answer, so that the bot never knows of a commit that a restart forgets.
    if (call.method !== "GET") saveRepository(file, repository);
    return given;
  };
  const server = await serve({ answer }, () => undefined, Date.now);
  const port = String((server.address() as AddressInfo).port);
  return {
    hosted: hostedFrom(repository),
    named: (variable) => (variable === gitPortVariable ? port : undefined),
    stop: () => closeServer(server),
  };
}

/** A check starts when its pull request is first seen, so also after a restart. */
function checksOf(repository: FakeRepository, checksMs: number): () => void {
  const passAt = new Map<string, number>();
  return () => {
    for (const { head } of repository.pullRequests.filter(({ state }) => state === "open")) {
      const at = passAt.get(head) ?? Date.now() + checksMs;
      passAt.set(head, at);
      repository.setCheck(head, check, Date.now() < at ? "pending" : "passed");
    }
  };
}

/** Adds the application unless it is there. */
export function seedCoupons(objects: ObjectAccess): void {
  if (objects.get({ kind: "Application", namespace: appsNamespace, name: "coupons" }) === undefined)
    objects.put(applicationOf("coupons", "automated"));
}
