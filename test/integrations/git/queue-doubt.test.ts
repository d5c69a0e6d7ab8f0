// Tests that an error of GitHub's GraphQL API is not taken for a branch without a merge queue.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { fakeGithubRepositories } from "../../../demo/fakes/github-repositories/fake.ts";
import { githubRepositories } from "../../../src/integrations/github-repositories/index.ts";
import { deadlineMs, given, propose } from "../../contracts/git-hosts.ts";
import { openFake } from "../../support/git-hosts.ts";
import { contractRepository } from "./fakes.ts";

/** The branch has a classic rule. GraphQL gives the `answers` in turn, and then repeats the last. */
async function proposed(t: TestContext, settings = {}) {
  const fake = fakeGithubRepositories(contractRepository());
  const answers: object[] = [];
  const answer = (call) => {
    if (call.path.endsWith("/graphql") && answers.length > 0) return answers.length > 1 ? answers.shift() : answers[0];
    const usual = fake.answer(call);
    const classic = { protected: true, protection: { enabled: true } };
    return call.path.endsWith("deploy/branches/main") ? { ...usual, body: { ...usual.body, ...classic } } : usual;
  };
  const port = (await openFake(t, githubRepositories, { ...fake, answer }, settings)).repository;
  const { number, head } = await propose(port, "main");
  return {
    port,
    number,
    async isMergedWith(...given: object[]) {
      answers.splice(0, answers.length, ...given);
      await port.merge(number, head, deadlineMs);
      return fake.repository.pullRequests[number - 1]?.state === "merged";
    },
  };
}

const ok = (body: object) => ({ status: 200, body });
const data = { repository: { mergeQueue: null, ref: null } };
const forbidden = (field: string) => ({ type: "FORBIDDEN", path: ["repository", field], message: "Not accessible" });
const broken = ok({ data: null, errors: [{ message: "Something went wrong" }] });

test("github: no merge while GraphQL fails to say whether there is a queue", async (t) => {
  const { port, number, isMergedWith } = await proposed(t);
  const failures = [ok({ data, errors: [forbidden("mergeQueue")] }), ok({}), { status: 403, body: {} }, broken];
  for (const failure of failures) assert.equal(await isMergedWith(failure), false, JSON.stringify(failure));
  assert.equal(await isMergedWith(ok({ data }), broken), false, "only the last read fails");
  assert.match(given(await port.pullRequest(number)).statusText, /has a merge queue \(Something went wrong\)/);
});

test("github: a pull request that may be queued is not shown as outside the queue", async (t) => {
  const { port, number, isMergedWith } = await proposed(t, { mergeQueue: true });
  assert.equal(await isMergedWith(broken), false);
  assert.equal((await port.pullRequest(number)).code, "target-unreachable");
});

for (const [what, answer] of Object.entries({
  "has no GraphQL": { status: 404, body: {} },
  "knows no queues": ok({ errors: [{ extensions: { code: "undefinedField", fieldName: "mergeQueue" } }] }),
  "hides only the rule": ok({ data, errors: [forbidden("ref")] }),
}))
  test(`github: the bot merges on a server that ${what}`, async (t) =>
    assert.equal(await (await proposed(t)).isMergedWith(answer), true));
