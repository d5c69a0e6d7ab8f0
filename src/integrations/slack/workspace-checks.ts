// The calls with which `doctor` finds out what Slack accepts in this workspace. People see none of them.

import { WebAPIPlatformError } from "@slack/web-api";
import { type JsonObject, listAt, textAt } from "../../core/json/json.ts";
import type { Api } from "./clients.ts";
import { type Failure, toFailure } from "./failure.ts";
import { upload } from "./files.ts";

/** Source: docs.slack.dev/reference/methods/blocks.validate */
export type Payload = { readonly message: object } | { readonly view: object };

export type Verdict =
  | { readonly kind: "valid" }
  | { readonly kind: "invalid"; readonly errors: readonly string[] }
  | { readonly kind: "unknown"; readonly failure: Failure };

export async function validate(api: Api, payload: Payload): Promise<Verdict> {
  try {
    await api.call("blocks.validate", payload);
    return { kind: "valid" };
  } catch (error) {
    if (!(error instanceof WebAPIPlatformError) || !/^invalid_(blocks|message|view)$/.test(error.data.error))
      return { kind: "unknown", failure: toFailure(error) };
    const errors = listAt(error.data as unknown as JsonObject, "errors").map(
      (entry) => `${textAt(entry, "pointer")}: ${textAt(entry, "message") || textAt(entry, "code")}`,
    );
    return { kind: "invalid", errors: errors.length === 0 ? [error.data.error] : errors };
  }
}

export type UploadTrial =
  | { readonly kind: "works" }
  | { readonly kind: "fails"; readonly failure: Failure }
  /** The upload worked, and its file is still there. */
  | { readonly kind: "left"; readonly file: string; readonly failure: Failure };

/** Only the bot sees a file that is shared in no channel. Slack discards an upload that is never completed. */
export async function tryUpload(api: Api): Promise<UploadTrial> {
  const title = "countersign doctor";
  let id: string;
  try {
    id = await upload(api, { name: "countersign-doctor.txt", title, bytes: Buffer.from("A test of file uploads.\n") });
  } catch (error) {
    return { kind: "fails", failure: toFailure(error) };
  }
  const completeFailure = await findFailure(api.call("files.completeUploadExternal", { files: [{ id, title }] }));
  if (completeFailure?.kind === "refused") return { kind: "fails", failure: completeFailure };
  // If Slack did not answer, the file may exist too.
  const deleteFailure = await findFailure(api.call("files.delete", { file: id }));
  if (completeFailure !== null) return { kind: "fails", failure: completeFailure };
  return deleteFailure === null ? { kind: "works" } : { kind: "left", file: id, failure: deleteFailure };
}

/** Slack's code if the workspace's plan has no user groups, else null. */
export function userGroupsRefusal(api: Api): Promise<string | null> {
  return findRefusalCode(
    ["plan_upgrade_required", "paid_teams_only"],
    api.call("usergroups.list", { include_users: true }),
  );
}

/** Slack's code if canvases are off. No method asks just that, so this reads a canvas that does not exist. */
export function canvasesRefusal(api: Api): Promise<string | null> {
  return findRefusalCode(["canvas_disabled_user_team"], api.call("canvases.getContent", { canvas_id: "F0000000000" }));
}

async function findRefusalCode(codes: readonly string[], call: Promise<unknown>): Promise<string | null> {
  const failure = await findFailure(call);
  return failure?.kind === "refused" && codes.includes(failure.code) ? failure.code : null;
}

const findFailure = (call: Promise<unknown>): Promise<Failure | null> => call.then(() => null, toFailure);
