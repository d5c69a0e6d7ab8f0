// Tests what a real host can't be made to do on cue: a push at the last moment, a lost answer, a bot that may bypass rules.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import type { JsonObject } from "../../../src/core/json/json.ts";
import { changeOf, deadlineMs, doneWith, given, propose, refusalIn } from "../../contracts/git-hosts.ts";
import { openFake } from "../../support/git-hosts.ts";
import { contractRepository, hosts } from "./fakes.ts";

async function* eachHost(t: TestContext, written: JsonObject = {}) {
  for (const [system, fakeOf] of hosts) {
    const fake = fakeOf(contractRepository());
    const { repository: port, api, examine } = await openFake(t, system, fake, written);
    yield { examine, fake, api, port, git: fake.repository, start: fake.repository.get("main").id };
  }
}

test("Guarantee (git): the bot does not bypass a branch's protection, even if its credential could", async (t) => {
  for await (const { port, git, start } of eachHost(t)) {
    const { number, head } = await propose(port, "main");
    for (const rules of [{}, { needsReview: true }, { checks: ["ci"] }]) {
      git.protections.set("main", rules);
      assert.match(refusalIn(await port.commit(changeOf("main", start), deadlineMs)), /takes only pull requests/);
      if (Object.keys(rules).length > 0) refusalIn(await port.merge(number, head, deadlineMs));
    }
    assert.equal(git.get("main").id, start);
  }
});

test("Guarantee (git): a commit never overwrites what somebody pushed at the last moment", async (t) => {
  for await (const { port, fake, git, start } of eachHost(t)) {
    const wanted = changeOf("main", start);
    const path = wanted.files[0]?.path ?? "";
    fake.beforeNext("commit", () => git.push("main", { [path]: "theirs" }));
    assert.equal((await port.commit(wanted, deadlineMs)).kind, "moved");
    assert.equal(git.read("main", path), "theirs");

    fake.beforeNext("commit", () => git.push("moved", { "notes.txt": "theirs" }));
    const answer = await port.commit(changeOf("moved", start), deadlineMs);
    if (answer.kind !== "moved") assert.notDeepEqual(doneWith(answer).parents, [start]);
    assert.equal(git.read("moved", "notes.txt"), "theirs");
  }
});

test("Guarantee (git): a push to the pull request at the last moment is not merged", async (t) => {
  for await (const { port, fake, git, start } of eachHost(t)) {
    const { number, head } = await propose(port, "main");
    fake.beforeNext("merge", () => git.push("bot/main", { "notes.txt": "theirs" }));
    assert.equal((await port.merge(number, head, deadlineMs)).kind, "moved");
    assert.equal(git.get("main").id, start);
  }
});

test("Guarantee (git): the bot changes only the configured branches, and deletes none of them", async (t) => {
  for await (const { port, fake, git, start } of eachHost(t, { branches: ["merged"] })) {
    const { number, head } = await propose(port, "merged");
    Object.assign(git.pullRequests[0] ?? {}, { base: "main" });
    for (const answer of [
      await port.commit(changeOf("main", start), deadlineMs),
      await port.openPullRequest({ branch: "moved", base: "main", title: "Title", body: "" }, deadlineMs),
      await port.merge(number, head, deadlineMs),
    ])
      assert.match(refusalIn(answer), /may not change the branch main/);
    for (const branch of ["main", "merged"]) {
      assert.match(refusalIn(await port.deleteBranch(branch)), /did not create/);
      assert.equal((await port.commit(changeOf(branch, start, true), deadlineMs)).kind, "moved");
    }
    assert.deepEqual(fake.writes, ["commit", "open"]);
  }
});

test("a write whose answer is lost is unknown, and is sent once", async (t) => {
  for await (const { port, fake, git, start } of eachHost(t)) {
    for (const write of ["commit", "open", "merge"] as const) fake.loseNextAnswer(write);
    const answers = [
      await port.commit(changeOf("bot/one", start, true), deadlineMs),
      await port.openPullRequest({ branch: "bot/one", base: "main", title: "Title", body: "" }, deadlineMs),
      await port.merge(1, git.get("bot/one").id, deadlineMs),
    ];
    assert.deepEqual(
      answers.map(({ kind }) => kind),
      ["unknown", "unknown", "unknown"],
    );
    assert.deepEqual(fake.writes, ["commit", "open", "merge"]);
    assert.equal(given(await port.findPullRequest("bot/one")).mergedAs, git.get("main").id);
  }
});

test("a commit that was lost on its way can be sent again", async (t) => {
  for await (const { port, fake, git, start } of eachHost(t)) {
    fake.loseNextAnswer("commit", "before");
    assert.equal((await port.commit(changeOf("bot/one", start, true), deadlineMs)).kind, "unknown");
    assert.deepEqual(doneWith(await port.commit(changeOf("bot/one", start, true), deadlineMs)).parents, [start]);
    assert.equal(git.between(start, "bot/one").length, 1);
  }
});

test("a broken connection, or an answer that shows nothing, is not done", async (t) => {
  for await (const { port, api } of eachHost(t))
    for (const fault of ["cut-after", { status: 200, text: "<html>Sign in</html>" }] as const) {
      api.failNext("POST", fault);
      const answer = await port.openPullRequest(
        { branch: "moved", base: "main", title: "Title", body: "" },
        deadlineMs,
      );
      assert.equal(answer.kind, "unknown");
    }
});

test("a new pull request without checks waits for them to show up", async (t) => {
  for await (const { port, git } of eachHost(t, { checksStartWithin: "1d" })) {
    const { number, head, blockedBy } = await propose(port, "main");
    assert.equal(blockedBy, "checks");
    Object.assign(git.pullRequests[0] ?? {}, { createdAtMs: Date.now() });
    assert.match(refusalIn(await port.merge(number, head, deadlineMs)), /checks may not have started yet/);
  }
});

test("where only squashing is allowed, the merge keeps the commit's message", async (t) => {
  for await (const { port, git, start } of eachHost(t)) {
    git.mergeMethods = ["squash"];
    const { number, head } = await propose(port, "main");
    const merged = git.get(doneWith(await port.merge(number, head, deadlineMs)));
    assert.deepEqual([merged.parents, merged.message], [[start], git.get(head).message]);
  }
});

test("a repository that the bot can only read fails the health check, and takes no commit", async (t) => {
  for await (const { port, examine, git, start } of eachHost(t)) {
    git.isWritable = false;
    assert.match((await examine())?.message ?? "", /can't write to acme\/deploy/);
    assert.match(refusalIn(await port.commit(changeOf("main", start), deadlineMs)), /no right/);
  }
});
