// The contract tests that every issue tracker must pass.
import assert from "node:assert/strict";
import { test } from "node:test";
import { storeTicket } from "../../demo/fakes/system/sample-tickets.ts";
import { trackerKinds } from "../../src/core/config/tracker.ts";
import { listAt } from "../../src/core/json/json.ts";
import { isRefusal } from "../../src/core/refusal.ts";
import { jira } from "../../src/integrations/jira/index.ts";
import { trackerOn } from "../support/trackers.ts";
import { refused } from "./systems.ts";

const draft = { title: "test the restore", lines: ["test the restore"], marker: "csinc1n1tabc" };

for (const kind of trackerKinds) {
  test(`${kind}: a ticket is found among many by its marker, also once it is closed`, async (t) => {
    const { api, tracker, closeAll } = await trackerOn(t, kind);
    while (api.tickets.length < 60) storeTicket(api.tickets, { title: "other", body: "other", labels: [] });
    assert.equal(await tracker.find(draft.marker, 0), null);
    const ticket = await tracker.create(draft);
    assert.ok(!isRefusal(ticket) && ticket !== "unknown");
    assert.match(`${ticket.id} ${ticket.url}`, /^(#|OPS-)61 http.*\b61$/);
    assert.deepEqual(api.tickets[60]?.labels, kind === "github" ? [] : ["incident"]);
    assert.equal(await tracker.isClosed(ticket), false);
    closeAll();
    assert.equal(await tracker.isClosed(ticket), true);
    assert.deepEqual(await tracker.find(draft.marker, 0), ticket);
    api.tickets.pop();
    assert.match(refused(await tracker.isClosed(ticket)), /shows no issue/);
  });

  test(`${kind}: only a clear no is a refusal, and only a clear answer says that there is no ticket`, async (t) => {
    const { api, tracker } = await trackerOn(t, kind);
    for (const trouble of ["cut-after", "cut-within", { status: 502 }, { status: 201, body: {} }] as const) {
      api.failNext("POST", trouble);
      assert.equal(await tracker.create(draft), "unknown");
    }
    api.limits.created = 0;
    assert.match(refused(await tracker.create(draft)), /try again in 60 s/);
    api.failNext("GET", { status: 200, body: {} });
    assert.match(refused(await tracker.find(draft.marker, 0)), /not understood/);
  });
}

test("Guarantee (incidents): A follow-up's text is no mention, quick action or markup in a tracker", async (t) => {
  const lines = ["```", "/close", "@all {NoFormat} [~ben]"];
  for (const kind of trackerKinds) {
    const { api, tracker } = await trackerOn(t, kind);
    await tracker.create({ ...draft, lines, title: `@all\n#1 ${"long ".repeat(99)}` });
    const [kept] = api.tickets;
    assert.equal(kept?.isClosed, false);
    assert.match(kept.title, /^＠all # 1 long/);
    if (kind === "jira-cloud")
      assert.deepEqual(
        listAt(kept.body, "content").flatMap((one) => listAt(one, "content")),
        [...lines, draft.marker].map((text) => ({ type: "text", text })),
      );
    else if (kind === "jira-data-center")
      assert.equal(kept.body, "{noformat}\n```\n/close\n@all { NoFormat} [ ~ben]\n{noformat}\ncsinc1n1tabc");
    else assert.equal(kept.body, "```text\n    ```\n    /close\n    @all {NoFormat} [~ben]\n```\n\ncsinc1n1tabc");
  }
});

for (const kind of ["jira-cloud", "jira-data-center"] as const)
  test(`${kind}: a required field that is missing or wrong is named`, async (t) => {
    const missing = await trackerOn(t, kind, { fields: {} });
    assert.match(refused(await missing.tracker.examine()), /requires Team \(customfield_10010\) in incidents/);
    const wrong = await trackerOn(t, kind, { fields: { customfield_10010: 1 } });
    assert.match(refused(await wrong.tracker.create(draft)), /customfield_10010: Team is required/);
  });

test("Jira gets EMAIL:TOKEN by basic authentication", () => {
  assert.equal(jira.authorization?.("a:b"), "Basic YTpi");
});
