// Lets Slack validate sample cards, tries a file upload, and names the features that the workspace lacks.

import type { Api } from "../../integrations/slack/clients.ts";
import { failureText } from "../../integrations/slack/failure.ts";
import { canvasesRefusal, tryUpload, userGroupsRefusal, validate } from "../../integrations/slack/workspace-checks.ts";
import { formatShortList } from "./access-reviews.ts";
import { type Check, type Finding, fail, ok, warn } from "./finding.ts";
import { type Sample, samplePayloads } from "./sample-cards.ts";

export const checkCards: Check = async ({ slack, config }) => {
  const api = slack?.open?.api;
  if (api === undefined) return [];
  const topic = "cards and forms";
  const samples = samplePayloads(config);
  const findings: Finding[] = [];
  for (const { name, payload } of samples) {
    const verdict = await validate(api, payload);
    if (verdict.kind === "unknown") {
      const message = `Slack did not judge the samples (blocks.validate: ${failureText(verdict.failure)}).`;
      return [...findings, warn(topic, message, `To see whether they work, type ${config.command} status in Slack.`)];
    }
    if (verdict.kind === "invalid")
      findings.push(
        fail(
          topic,
          `Slack rejects the sample ${name}: ${formatShortList(verdict.errors)}.`,
          "Slack's rules for blocks differ from this version's. Upgrade Countersign, or report this line as a bug.",
        ),
      );
  }
  if (findings.length > 0) return findings;
  const newer = config.slackBlocks === "basic" ? [] : await newerBlockFindings(api, samples);
  return [ok(topic, `Slack accepts ${samples.length} samples of them.`), ...newer];
};

/** Rejected newer blocks give only a warning, since the bot then sends older blocks. */
async function newerBlockFindings(api: Api, samples: readonly Sample[]): Promise<readonly Finding[]> {
  for (const { name, newer } of samples) {
    const verdict = newer === undefined ? null : await validate(api, newer);
    if (verdict?.kind === "invalid")
      return [
        warn(
          "newer blocks",
          `Slack rejects them in the sample ${name}: ${formatShortList(verdict.errors)}. The bot sends the same content in older blocks.`,
          "To stop it from trying them each hour, set “slackBlocks: basic”.",
        ),
      ];
  }
  return [];
}

/** Source: the errors of docs.slack.dev/reference/methods/files.getUploadURLExternal */
const uploadRestrictions: Readonly<Record<string, string>> = {
  file_uploads_disabled: "The workspace forbids file uploads",
  file_uploads_except_images_disabled: "The workspace forbids uploads of anything but images",
  file_type_not_allowed: "The workspace forbids uploads of text files",
  file_upload_size_restricted: "The workspace restricts the size of uploads",
  storage_limit_reached: "The workspace's file storage is full",
};

export const checkUploads: Check = async ({ slack }) => {
  if (slack?.open == null) return [];
  const topic = "file uploads";
  const trial = await tryUpload(slack.open.uncached);
  if (trial.kind === "works") return [ok(topic, "A test file was uploaded, shared with nobody, and deleted.")];
  const failure = failureText(trial.failure);
  if (trial.kind === "left")
    return [
      warn(
        topic,
        `Uploads work, but the test file ${trial.file} was not deleted (${failure}).`,
        "It is shared with nobody. A Slack admin can delete it.",
      ),
    ];
  const restriction = Object.hasOwn(uploadRestrictions, failure) ? uploadRestrictions[failure] : undefined;
  return [
    warn(
      topic,
      `${restriction ?? "The upload of a test file failed"} (${failure}). Diffs and logs come as messages or in the approval form instead.`,
      restriction === undefined
        ? "Check that this machine can reach files.slack.com, and that the token has the scope files:write."
        : "A Slack admin can change that in the workspace's settings.",
    ),
  ];
};

export const checkWorkspacePlan: Check = async ({ slack, config }) => {
  const api = slack?.open?.api;
  if (api === undefined) return [];
  const groupNames = config.policy.groups
    .filter(({ slackUserGroup }) => slackUserGroup !== null)
    .map(({ name }) => name);
  return [...(await userGroupFindings(api, groupNames)), ...(await canvasFindings(api))];
};

async function userGroupFindings(api: Api, groupNames: readonly string[]): Promise<readonly Finding[]> {
  const code = await userGroupsRefusal(api);
  if (code === null) return [];
  const [topic, message] = ["user groups", `The workspace's plan has none (${code}).`];
  if (groupNames.length === 0) return [ok(topic, `${message} The configuration uses none.`)];
  return [
    fail(
      topic,
      `${message} These groups name one: ${formatShortList(groupNames)}.`,
      "Replace “slackUserGroup” with “members”.",
    ),
  ];
}

async function canvasFindings(api: Api): Promise<readonly Finding[]> {
  const code = await canvasesRefusal(api);
  if (code === null) return [];
  const message = `They are off in this workspace (${code}), so an incident's report can't be edited in its channel.`;
  return [warn("canvases", message, "A Slack admin can turn them on. Everything else works without them.")];
}
