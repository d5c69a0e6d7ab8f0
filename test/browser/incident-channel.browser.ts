// Browser test on a phone: an incident channel appears, a person joins, marks, reads and edits, and it is archived.
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { slackIncidentChannels } from "../../src/integrations/slack/channels/open.ts";
import { ANA, BEN, fakeSurface, startSlackHarness } from "../support/slack-harness.ts";
import { openChromium } from "./chromium.ts";

const name = "inc-42-checkout-fails-for-all-customers";
const report =
  "# Checkout fails\n\n## Timeline\n\n| Time | Who | What |\n|---|---|---|\n| 03:12 | Ben | Rolled back shop/checkout to release 41 |\n\n- Add an alert";

test("the page follows a channel from its creation to the archive", async (t) => {
  const browser = await openChromium();
  t.after(() => browser.close());
  const surface = fakeSurface();
  const { slack, reached, stop } = await startSlackHarness("socket", surface);
  t.after(stop);
  const page = await browser.newPage({ viewport: { width: 390, height: 760 } });
  const button = (label: string) => page.getByRole("button", { name: label, exact: true });
  const picture = async (step: string) => {
    const folder = process.env.PICTURES;
    if (folder !== undefined)
      await page.screenshot({ path: join(folder, `rooms-${step}.png`), animations: "disabled" });
  };
  await Promise.all([page.waitForResponse(/api\/events/), page.goto(`${slack.pageUrl}?as=${ANA}`)]);

  const incidentChannels = slackIncidentChannels(reached);
  await incidentChannels.create({ name: "inc-41", isPrivate: true, since: 0 });
  await incidentChannels.create({ name, isPrivate: false, since: 0 });
  const id = slack.channel(`#${name}`)?.id ?? "";
  await incidentChannels.invite(id, [BEN]);
  const { ts = "" } = await slack
    .as(BEN)
    .say(id, "The draft", { fileIds: [slack.as(BEN).upload("report.md", report).id] });
  await incidentChannels.setTopic(id, "SEV1 · investigating · commander Ben");
  await incidentChannels.pin(id, ts);
  await incidentChannels.bookmark(id, [{ title: "Dashboard", url: "https://grafana.example/d/1" }]);
  await incidentChannels.writeCanvas(id, report);

  await page.getByTestId("open-sidebar").click();
  await page.getByTestId(`channel-${name}`).waitFor();
  assert.equal(await page.getByTestId("channel-inc-41").count(), 0);
  await incidentChannels.invite(slack.channel("#inc-41")?.id ?? "", [ANA]);
  await page.getByTestId("channel-inc-41").locator(".icon-lock").waitFor();
  await picture("sidebar");
  await page.getByTestId(`channel-${name}`).click();
  await page.getByRole("link", { name: "Dashboard" }).waitFor();
  await picture("preview");
  await page.getByTestId("join").click();
  await page.getByTestId("compose").waitFor();

  await page.getByText("The draft").hover();
  await button("Add reaction").click();
  await button("pushpin").click();
  await page.locator('.reaction[data-reaction="pushpin"]').hover();
  await button("More actions").click();
  await picture("shortcuts");
  await button("Add to incident timeline").click();
  assert.equal((await slack.waitUntil(() => surface.asked.commands[0], "a command")).text, `incident mark ${ts}`);

  await button("Read").click();
  await page.getByTestId("reader").getByRole("cell", { name: "03:12" }).waitFor();
  await picture("file");
  await button("Close").click();
  await button("Canvas").click();
  await button("Edit").click();
  await page.getByLabel("Markdown").fill("# Edited");
  await button("Save").click();
  await button("Close").click();
  assert.equal(await incidentChannels.readCanvas(id), "# Edited");

  await incidentChannels.archive(id);
  await page.getByText("This channel is archived.").waitFor();
  assert.equal(await page.getByTestId("compose").count(), 0);
});
