// Plays the contract of Git hosts on a fake, and then holds all that was sent to the host's OpenAPI description.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import type { FakeGitHost } from "../../../demo/fakes/system/git/fake-host.ts";
import type { Json } from "../../../src/core/json/json.ts";
import type { AnySystem } from "../../../src/integrations/system/define.ts";
import { gitHostContract } from "../../contracts/git-hosts.ts";
import { mergeQueueContract } from "../../contracts/git-queues.ts";
import { fakeBed } from "./fakes.ts";
import { differences, type Exchange } from "./openapi.ts";

/** `known` are the differences in which the description is incomplete. The returned list fills as the tests run. */
export async function describedContract(
  system: AnySystem,
  fake: FakeGitHost,
  description: Json,
  known: readonly RegExp[],
): Promise<readonly Exchange[]> {
  const exchanges: Exchange[] = [];
  const answer: FakeGitHost["answer"] = (call) => {
    const given = fake.answer(call);
    exchanges.push([call, given]);
    return given;
  };
  // A squash sends the most fields.
  fake.repository.mergeMethods = ["squash"];
  const bed = await fakeBed({ after }, system, { ...fake, answer });
  gitHostContract(system.title, bed);
  mergeQueueContract(system.title, bed, fake);
  test(`${system.title}: the calls and the fake's answers are as the OpenAPI description says`, () => {
    assert.ok(exchanges.length > 100);
    const unknown = differences(description, exchanges).filter((one) => !known.some((it) => it.test(one)));
    assert.deepEqual(unknown, []);
  });
  return exchanges;
}
