// The contract of a merge queue, for the fakes of GitHub and GitLab. Gitea has none.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { FakeGitHost } from "../../demo/fakes/system/git/fake-host.ts";
import { deadlineMs, doneWith, type GitBed, given, propose, refusalIn } from "./git-hosts.ts";

export function mergeQueueContract(host: string, bed: GitBed, fake: FakeGitHost): void {
  const [git, unallowed] = [bed.open({ mergeQueue: true }), bed.open()];
  const { repository } = fake;
  async function queueFor(branch: string) {
    repository.setBranch(branch, repository.get("main").id);
    await bed.protect(branch, { hasQueue: true });
    return propose(git, branch);
  }
  const placeOf = async (number: number) => given(await git.pullRequest(number)).queue;

  test(`${host}: a merge queue is used only where the settings allow it, and is never passed by`, async () => {
    const { number, head } = await queueFor("allowed");
    assert.match(JSON.stringify(await unallowed.obstacles("allowed")), /"blocked".*mergeQueue: true/);
    assert.deepEqual(
      given(await git.obstacles("allowed")).map(({ kind }) => kind),
      ["queue"],
    );
    assert.match(refusalIn(await unallowed.enqueue(number, head, deadlineMs)), /mergeQueue: true/);
    for (const port of [git, unallowed])
      assert.match(refusalIn(await port.merge(number, head, deadlineMs)), /merge queue/);
    assert.equal(await placeOf(number), "outside");
  });

  test(`${host}: a pull request is queued once, can be taken out, and is then shown as outside`, async () => {
    const { number, head } = await queueFor("queued");
    const before = fake.writes.length;
    for (const _ of [1, 2]) doneWith(await git.enqueue(number, head, deadlineMs));
    assert.deepEqual([await placeOf(number), given(await unallowed.pullRequest(number)).queue], ["queued", "queued"]);
    doneWith(await git.dequeue(number));
    assert.notEqual(await placeOf(number), "queued");
    assert.deepEqual(fake.writes.slice(before), ["enqueue", "dequeue"]);
    assert.notEqual((await git.dequeue(number)).kind, "done");
  });

  test(`${host}: a push at the last moment is not queued`, async () => {
    const { number, head } = await queueFor("raced");
    fake.beforeNext("enqueue", () => repository.push("bot/raced", { "notes.txt": "theirs" }));
    assert.match((await git.enqueue(number, head, deadlineMs)).kind, /moved|refused/);
    assert.equal(await placeOf(number), "outside");
  });
}
