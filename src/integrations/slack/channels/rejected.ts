// Turns Slack's final errors on incident channel calls into refusals with a hint.
import { type Refusal, refuse } from "../../../core/refusal.ts";
import { plural } from "../../../core/text/plural.ts";
import { type Method, methods, reinstallSteps } from "../scopes.ts";

export class Rejected extends Error {
  override readonly name = "Rejected";
  readonly method: Method;
  readonly code: string;
  /** The scopes that a `missing_scope` error names. Slack also lists scopes that the manifest does not ask for. */
  readonly needed: readonly string[];

  constructor(method: Method, code: string, needed: readonly string[]) {
    super(`${method}: ${code}`);
    this.method = method;
    this.code = code;
    this.needed = needed;
  }
}

/** `action` completes "The bot can't …". */
export async function orRefusal<T>(action: string, work: Promise<T>): Promise<T | Refusal> {
  try {
    return await work;
  } catch (error) {
    if (!(error instanceof Rejected)) throw error;
    if (error.code === "missing_scope") return missingScope(action, error);
    const [why, hint] = explainRejection(error);
    return refuse("slack-rejects", `The bot can't ${action}: ${why} (${error.code}).`, hint);
  }
}

function missingScope(action: string, { method, needed }: Rejected): Refusal {
  const inManifest: readonly string[] = methods[method];
  const missing = inManifest.filter((scope) => needed.includes(scope));
  const scopes = missing.length > 0 ? missing : inManifest;
  const scopesText = `${plural(scopes.length, "scope")} ${scopes.join(" and ")}`;
  const message = `The bot can't ${action}: its Slack app lacks the ${scopesText}.`;
  return { ...refuse("missing-scope", message, `Ask the bot's admin. ${reinstallSteps}`), byOthers: true };
}

function explainRejection({ method, code }: Rejected): readonly [why: string, hint: string] {
  if (/^(?:canvas_disabled|canvas_globally_disabled|free_team|team_tier)/.test(code))
    return ["this workspace's plan or settings allow no canvas", "Ask a workspace owner to turn on canvases."];
  switch (code) {
    case "restricted_action":
      return [
        "a workspace setting forbids it",
        "Ask a workspace owner to allow it for members, in the workspace's permissions.",
      ];
    case "is_archived":
      return ["the channel is archived", "Unarchive it in the channel's settings. Slack does not let bots do that."];
    case "not_in_channel":
    case "channel_not_found":
      return ["it is not in the channel", "If the channel still exists, type /invite @countersign there."];
    case "too_many_pins":
    case "too_many_bookmarks":
      return ["the channel has reached Slack's limit", "Remove one from the channel first."];
    default:
      return [`Slack rejected ${method}`, "Do it by hand in Slack, or give this message to the bot's admin."];
  }
}
