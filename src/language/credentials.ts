import { joinLines } from "../core/hint.ts";
import type { CommandInput, Origin } from "../core/ports/surface.ts";
import { hintOf, isRefusal, type Refusal, withHint } from "../core/refusal.ts";
import { credentialKinds, credentialRefusal } from "../core/secrets/credentials.ts";
import { secretValueRefusal } from "../core/secrets/secret-values.ts";
import { redact } from "../core/secrets/secrets.ts";
import { findTypedSecrets, mentionsSetting } from "../core/secrets/typed-secrets.ts";
import { checkNothingHidden } from "../core/verbs/command-checks.ts";
import { escapedText } from "../core/verbs/command-text.ts";
import { keyValuesParam } from "../dispatch/resolve/command-text.ts";
import type { Parsed } from "../dispatch/resolve/parsed.ts";
import { decodeWithMarks, withoutMarks } from "./parse/slack-markup.ts";
import { plainText } from "./parse/tokens.ts";

/** Call this before answering a command that was not understood, because that answer would quote its words. */
export function checkNoCredential({ origin, text, document }: CommandInput, parsed: Parsed | Refusal): Refusal | null {
  const inValue = checkNoSecretSetting(text, parsed);
  if (inValue !== null) return withRotationHint(inValue, origin);
  const refusal = credentialRefusal(origin.surface === "form" ? "form" : "command", credentialKinds(text));
  if (refusal !== null || document === null) return refusal;
  // A verb's own document gets the thorough search, which names the lines.
  const isTaken = !isRefusal(parsed) && Object.values(parsed.action.params).some(({ place }) => place === "document");
  return isTaken ? null : credentialRefusal("attachment", credentialKinds(document.text));
}

/** The parser has checked the pairs that it could read. This looks at every other place where they may have landed. */
function checkNoSecretSetting(slackText: string, parsed: Parsed | Refusal): Refusal | null {
  if (isRefusal(parsed)) {
    if (parsed.code === "contains-credential") return parsed;
    const line = withoutMarks(decodeWithMarks(slackText));
    // A token that somebody pasted by itself is no value of a setting, and gets the general answer.
    const mayBeSetting = parsed.code === "no-such-verb" && credentialKinds(slackText).length === 0;
    return mayBeSetting || mentionsSetting(line.replaceAll("`", "")) ? checkLine(line) : null;
  }
  const { action, typed, reason, cluster, namespace } = parsed;
  const key = keyValuesParam(action);
  if (key === null) {
    if (!quotingVerbs.includes(action.name)) return null;
    // A form's values are not in its text.
    const line = `${withoutMarks(decodeWithMarks(slackText))}\n${Object.values(typed).join(" ")}`;
    const hidden = quotesFreeCommand.test(line) ? checkNothingHidden([line]) : null;
    return hidden ?? (mentionsSetting(line) ? checkLine(line) : null);
  }
  // The text after `--` has checks of its own, which let a variable such as `--token="$TOKEN"` pass.
  const others = Object.entries(typed).filter(([name]) => name !== key && action.params[name]?.place !== "verbatim");
  const texts = [...others.map(([, text]) => text), reason ?? "", cluster ?? "", namespace ?? ""];
  return secretValueRefusal(texts.filter((text) => text.includes("=")).flatMap(findTypedSecrets));
}

const checkLine = (line: string): Refusal | null => secretValueRefusal(findTypedSecrets(line));

/** Their arguments are another command. */
const quotingVerbs = ["can-i", "help", "schedule"];
const quotesFreeCommand = /\bexec\s.{0,400}(?:\s--\s|[—–―])/is;

/** Says what to do about a value that was refused as a credential, which depends on who has seen it. */
export function withRotationHint(refusal: Refusal, { surface }: Origin): Refusal {
  // Dropping the cause keeps the advice from being added twice.
  const { cause, ...rest } = refusal;
  if (cause !== "credential-in-value" || surface === "agent") return refusal;
  const advice =
    surface === "mention" || surface === "thread"
      ? "Your message is still in Slack: delete it, and rotate the credential."
      : "If it is a real credential, rotate it: it has passed through Slack.";
  return withHint(joinLines([hintOf(refusal), advice]), rest);
}

/**
 * A leaked token is a reason to stop things, so commands that stop something run without the credential. Returns null
 * if the command stays refused.
 */
export function redactIfStopping(verb: string, input: CommandInput): CommandInput | null {
  const text = escapedText(redact(plainText(input.text)));
  const stops = ["halt", "freeze", "revoke", "cancel"].includes(verb);
  return stops && credentialKinds(text).length === 0 ? { ...input, text, document: null } : null;
}

/** Whether text that is no command holds neither a credential nor a secret value, as `set env` would refuse it. */
export const isSafeToRepeat = (slackText: string): boolean =>
  credentialKinds(slackText).length === 0 && checkLine(withoutMarks(decodeWithMarks(slackText))) === null;
