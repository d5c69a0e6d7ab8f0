// Browser test on a phone: an approver reads every page of a form, and the reason that they typed stays.
import assert from "node:assert/strict";
import { test } from "node:test";
import { manifestOf, purgeJob, thirtyObjects } from "../support/manifests.ts";
import { openCard, submitVote } from "./approving.ts";
import { demoOnPhones } from "./phones.ts";
import type { SlackPage } from "./slack-page.ts";

interface Row {
  readonly name: string;
  readonly request: (ana: SlackPage) => Promise<void>;
  /** A text of its card. */
  readonly card: string;
  /** In sight when the form opens. */
  readonly firstScreen: string;
  /** What each page says. */
  readonly pages: readonly RegExp[];
}

const apply = (objects: readonly object[]) => async (ana: SlackPage) => {
  const file = { name: "all.yaml", mimeType: "text/yaml", buffer: Buffer.from(manifestOf(objects)) };
  await ana.page.getByTestId("file-chooser").first().setInputFiles(file);
  await ana.page.getByTestId("attachments").getByText(file.name).waitFor();
  await ana.type("@countersign apply");
};

const rows: readonly Row[] = [
  {
    name: "a Job",
    request: apply([purgeJob]),
    card: "Job purge",
    firstScreen: "DROP TABLE invoices",
    pages: [/restartPolicy: Never.*Common risks/s],
  },
  {
    name: "30 objects",
    request: apply(thirtyObjects),
    card: "Deployment site-0",
    firstScreen: "rm -rf /uploads",
    pages: [
      /1 value is hidden.*4 more pages/s,
      /deployment\/site-0/,
      /kind: Service/,
      /kind: Service/,
      /kind: CronJob/,
    ],
  },
];

async function readPages(ben: SlackPage, { name, pages }: Row): Promise<void> {
  for (const [index, expected] of pages.entries()) {
    if (index > 0) {
      await ben.modal.getByRole("button", { name: "Next page" }).click();
      await ben.step(`${name} page ${index + 1}`, () =>
        ben.modal
          .getByText(`Page ${index + 1} of ${pages.length}`)
          .first()
          .waitFor(),
      );
    }
    assert.match(await ben.modal.innerText(), expected);
    assert.ok(await ben.modal.locator(".modal-body").evaluate((body) => body.scrollWidth <= body.clientWidth));
  }
  assert.equal(await ben.modal.getByRole("button", { name: "Next page" }).count(), 0);
}

test("approval forms on a phone", async (t) => {
  const phoneOf = await demoOnPhones(t, "approval-forms");
  const [ana, ben] = [await phoneOf("ana", "general"), await phoneOf("ben", "platform-approvals")];
  for (const row of rows)
    await t.test(row.name, async () => {
      await row.request(ana);
      const card = await ben.step(`${row.name} card`, () => ben.message(row.card, "Review and approve").innerText());
      const id = /\br-[0-9a-z]{7}/.exec(card)?.[0] ?? "";
      await ben.step(`${row.name} form`, () => openCard(ben, id));
      const box = await ben.modal.getByText(row.firstScreen).first().boundingBox();
      assert.ok(box !== null && box.y < 600, `“${row.firstScreen}” is at ${box?.y} px`);
      await ben.step(`${row.name} reason`, () => ben.modal.getByRole("textbox").fill("read every page"));
      await readPages(ben, row);
      await submitVote(ben);
      await ben.message(id, "read every page").waitFor();
    });
});
