// Renders a sample request and a sample answer as the bot would, for Slack to validate.

import { randomBytes } from "node:crypto";
import { openRequest } from "../../approvals/lifecycle/open-request.ts";
import { draft } from "../../changes/drafts/change.ts";
import type { Config } from "../../core/config/config.ts";
import { asClusterName, asHumanId, newNonce, newRequestId } from "../../core/ids.ts";
import { digestOf } from "../../core/json/digest.ts";
import type { Kind } from "../../core/kube/kube.ts";
import { bold, code, type Message, message, person, time } from "../../core/messages/message.ts";
import type { Person } from "../../core/person.ts";
import { toPolicyRequester } from "../../core/policy/question.ts";
import type { Form } from "../../core/ports/surface.ts";
import type { Plan } from "../../core/records/plan.ts";
import type { Request } from "../../core/records/request.ts";
import { isRefusal } from "../../core/refusal.ts";
import { systemClock } from "../../core/time/system-clock.ts";
import { requestCard } from "../../dispatch/render/card.ts";
import { formBody } from "../../dispatch/render/vote-form.ts";
import { type Fitted, fit, messageBudget } from "../../integrations/slack/render/fit.ts";
import { formView } from "../../integrations/slack/render/form-view.ts";
import { formMemo } from "../../integrations/slack/render/memo.ts";
import { type BlockContainer, olderBlocks } from "../../integrations/slack/render/older-blocks.ts";
import { homeView } from "../../integrations/slack/render/views.ts";
import { voteView } from "../../integrations/slack/render/vote-view.ts";
import { sanitizeMessage } from "../../integrations/slack/sanitize.ts";
import type { Payload } from "../../integrations/slack/workspace-checks.ts";

export interface Sample {
  readonly name: string;
  /** The payload with older blocks only, which Slack must accept. */
  readonly payload: Payload;
  /** The same payload with newer blocks, if it has any. */
  readonly newer?: Payload;
}

type Blocks = Fitted["blocks"];

const userId = "U0000000000";
const place = { channelId: "C0000000000", threadTs: null };
const thread = { channelId: place.channelId, ts: null };

const isMatched = (): boolean => false;

export function sampleCard(request: Request): Message {
  const approvalStatus = { missing: "1 approval", eligible: [{ userId, name: "Ben" }], because: "rule changes" };
  return requestCard({ request, approvalStatus, progress: null, undoCommand: null, isMatched });
}

export function samplePayloads(config: Config): readonly Sample[] {
  const request = sampleRequest(config.policy);
  const vote = { request: request.id, version: 1, choice: "approve", token: "sample" } as const;
  const body = formBody(request, "approve", { isMatched });
  const asMessage = (message: Message) =>
    withOlderAndNewerBlocks(fit(sanitizeMessage(message), messageBudget).blocks, "message", (blocks) => ({
      message: { blocks },
    }));
  const home = homeView(sampleAnswer).blocks as Blocks;
  return [
    { name: "card of a request", ...asMessage(sampleCard(request)) },
    {
      name: "approval form",
      payload: {
        view: voteView({ ...vote, body, reason: "optional", reasonHint: "Why?" }, { kind: "vote", ...vote, ...place }),
      },
    },
    { name: "answer with a table", ...asMessage(sampleAnswer) },
    { name: "form of a command", payload: { view: formView(form, formMemo(form, place)) } },
    { name: "home tab", ...withOlderAndNewerBlocks(home, "home", (blocks) => ({ view: { type: "home", blocks } })) },
  ];
}

function withOlderAndNewerBlocks(
  blocks: Blocks,
  place: BlockContainer,
  wrap: (blocks: Blocks) => Payload,
): Omit<Sample, "name"> {
  const older = olderBlocks(blocks, place);
  return { payload: wrap(older), ...(older === blocks ? {} : { newer: wrap(blocks) }) };
}

/** This answer has each kind of part that the card lacks. */
const sampleAnswer = message("Status of shop", [
  { kind: "heading", icon: "warn", text: "Status of shop" },
  { kind: "text", text: [bold("checkout"), " ", code("v2"), " by ", person(userId), " at ", time(1_800_000_000_000)] },
  {
    kind: "fields",
    fields: [{ label: "Docs", value: [{ kind: "link", url: "https://example.com", text: "Runbook" }] }],
  },
  { kind: "table", caption: "Workloads", columns: ["Workload", "Restarts"], rows: [["checkout", "3"]] },
  { kind: "details", title: "Evidence", parts: [{ kind: "code", text: "OOMKilled" }] },
  {
    kind: "steps",
    title: "Steps",
    steps: (["done", "failed", "running", "pending"] as const).map((status) => ({
      label: status,
      status,
      detail: ["A sample"],
    })),
  },
  { kind: "code", text: "Back-off restarting failed container" },
  { kind: "quote", by: "Ana", text: "It crashes." },
  { kind: "progress", done: 1, total: 3, label: "pods ready" },
  { kind: "line" },
  { kind: "menu", label: "Choose one", choices: [{ label: "Logs", command: "logs checkout" }] },
  {
    kind: "buttons",
    buttons: [{ action: "run-command", label: "Diagnose", value: "diagnose checkout" }],
    more: [{ action: "run-command", label: "Events", value: "events checkout" }],
  },
]);

const form: Form = {
  verb: "apply",
  title: "Apply a manifest",
  intro: "Paste it, or attach a file.",
  text: "apply",
  fields: (["manifest", "text", "choice"] as const).map((kind) => ({
    name: kind,
    label: kind,
    hint: "A sample",
    kind,
    optional: false,
    choices: kind === "choice" ? ["staging", "production"] : [],
    initial: "",
  })),
};

const deployments: Kind = {
  group: "apps",
  version: "v1",
  kind: "Deployment",
  resource: "deployments",
  singular: "deployment",
  shortNames: [],
  namespaced: true,
  verbs: [],
  subresources: [],
};

function samplePlan(): Plan {
  const metadata = { name: "checkout", namespace: "shop" };
  const deploymentWith = (image: string) => ({
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata,
    spec: { template: { spec: { containers: [{ name: "app", image }] } } },
  });
  const [before, after] = [deploymentWith("checkout:v2"), deploymentWith("checkout:v1")];
  const path = "/apis/apps/v1/namespaces/shop/deployments/checkout";
  return {
    ...draft({
      title: "Roll back checkout in shop on sample-cluster",
      changes: [],
      goals: [],
      undo: { kind: "none", because: "this is a sample." },
      risks: [{ kind: "mutable-tag", level: "medium", says: "The image has no digest.", object: "checkout" }],
    }),
    verb: "rollback",
    schema: 1,
    digest: digestOf(after),
    changes: [
      {
        kind: "object",
        object: { cluster: asClusterName("sample-cluster"), kind: deployments, ...metadata, uid: "" },
        operation: "update",
        call: {
          method: "PATCH",
          path,
          query: {},
          contentType: "application/merge-patch+json",
          body: after,
          guard: "body-metadata",
        },
        before,
        after,
      },
    ],
  };
}

export function sampleRequest(policy: Pick<Config["policy"], "digest" | "defaults">): Request {
  const now = systemClock.now();
  const requester: Person = {
    human: asHumanId(`slack:${userId}`),
    account: { enterpriseId: null, teamId: "T0000000000", userId },
    subject: null,
    assurance: "directory",
    name: "Ana",
    zone: "UTC",
    groups: [],
  };
  const [invocation, optional] = [{ verb: "rollback", args: {} }, { kind: "optional" } as const];
  const who = toPolicyRequester(requester);
  const opened = openRequest({
    id: newRequestId(randomBytes),
    nonce: newNonce(randomBytes),
    digestKey: "",
    now,
    invocation,
    plan: samplePlan(),
    requester,
    authors: [],
    reason: "it crashes",
    policyDigest: policy.digest,
    rules: ["changes"],
    question: { ...invocation, verbKind: "change", who, places: [], risks: [], dryRun: false, now },
    requirement: {
      ...policy.defaults,
      need: { kind: "votes", count: 1, groups: [] },
      vetoGroups: [],
      reasonToAsk: optional,
      reasonToApprove: optional,
      tell: [],
    },
    people: [],
    askedIn: thread,
    card: thread,
  });
  if (isRefusal(opened)) throw new Error(opened.message);
  return { ...opened.request, state: "pending" };
}
