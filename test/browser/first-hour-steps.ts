// The steps of docs/start/first-hour.md, shared by its browser test and the script that takes its screenshots.
import type { Locator } from "playwright-core";
import type { Reader } from "./first-hour-reader.ts";

/** Called where the page shows a screenshot, with the first and the last thing in it. */
export type Screenshot = (name: string, first: Locator, last?: Locator) => Promise<void>;

const steps = [seeAlert, diagnose, declareIncident, requestRollback, approveRollback, recover, readAuditLog];

export async function playFirstHour(reader: Reader, screenshot: Screenshot): Promise<void> {
  for (const step of steps) await step(reader, screenshot);
}

async function seeAlert({ slack, be, open, type, read }: Reader, screenshot: Screenshot): Promise<void> {
  await be("Ana");
  await open("#payments");
  await type("/ops alerts");
  await screenshot("alert", await read(slack.message("HighErrorRate")));
}

async function diagnose({ slack, type, press, read }: Reader, screenshot: Screenshot): Promise<void> {
  await type("/ops why is checkout broken --share");
  await press("1 reply", await read(slack.message("shop/checkout is failing")));
  const thread = slack.page.getByTestId("thread-messages").getByTestId("message");
  await thread.locator(".file-image img").waitFor();
  await screenshot("diagnosis", thread.first(), thread.last());
  await slack.page.getByTestId("thread-close").click();
}

async function declareIncident({ slack, open, press, read }: Reader, screenshot: Screenshot): Promise<void> {
  await press("Declare an incident", slack.message("HighErrorRate", "Declare an incident"));
  await slack.message("inc-1-checkout").waitFor();
  await open("#inc-1-checkout");
  await slack.message("diagnosis.png").waitFor();
  await press("I lead", slack.message("Who leads?", "Likely cause:"));
  await screenshot("incident", await read(slack.message("Lead: ana")), await read(slack.message("Checklist")));
}

async function requestRollback({ slack, open, type, press, read }: Reader): Promise<void> {
  await type("/ops rollback checkout because release 42 crashes");
  await read(slack.message("waiting for 2 approvals"));
  await open("#platform-approvals");
  await press("Review and approve", await read(slack.message("Roll back checkout")));
  await read(slack.modal.filter({ hasText: "You can't approve" }));
  await press("Close", slack.modal);
}

async function approveRollback({ slack, be, open, press, read }: Reader, screenshot: Screenshot): Promise<void> {
  const approveAs = async (name: "Ben" | "Finn") => {
    await be(name);
    await open("#platform-approvals");
    await press("Review and approve", slack.message("Roll back checkout"));
    await press("Approve", await read(slack.modal.filter({ hasText: "Your vote counts" })));
    await press("Close", await read(slack.modal.filter({ hasText: "is recorded" })));
  };
  await approveAs("Ben");
  await screenshot("approval", await read(slack.message("Waiting for 1 approval")));
  await approveAs("Finn");
  await read(slack.message("Done and verified"));
}

async function recover({ slack, be, open, type, press, read }: Reader, screenshot: Screenshot): Promise<void> {
  await be("Ana");
  await open("#inc-1-checkout");
  const done = await read(slack.message("is done and verified", "successfully rolled out"));
  await type("/ops why is checkout broken");
  await screenshot("recovery", done, await read(slack.message("looks well")));
  await press("Mark as mitigated", slack.message("Lead: ana", "Mark as mitigated"));
  await press("Resolve", slack.message("Lead: ana", "Resolve"));
  await read(slack.message("Report of inc-1"));
}

async function readAuditLog(reader: Reader, screenshot: Screenshot): Promise<void> {
  const { slack, be, open, type, read } = reader;
  await be("Eve");
  await open("#general");
  await type("/ops audit rollback");
  const found = await read(slack.message("release 42 crashes"));
  await reader.waitForCheckpoint();
  await type("/ops audit verify");
  await screenshot("audit", found, await read(slack.message("intact")));
  await reader.runInTerminal("npm run -s countersign -- audit verify --config .countersign/countersign.yaml");
}
