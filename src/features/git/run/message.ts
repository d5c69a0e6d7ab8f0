// Builds the text of a commit and its pull request, so that people's text in them triggers nothing on the host or in CI.

import type { RequestId } from "../../../core/ids.ts";
import { formatRequester } from "../../../core/records/agent-names.ts";
import { activeBreakGlassUse, activeVotes, type Request } from "../../../core/records/request.ts";
import { oneLine } from "../../../core/text/one-line.ts";
import { visible } from "../../../core/text/visible.ts";

export interface CommitText {
  readonly title: string;
  readonly message: string;
  /** For the pull request, in Markdown. */
  readonly body: string;
}

export const requestTrailer = (id: RequestId): string => `Countersign-Request: ${id}`;

/** The only text that a request of a private incident reveals. */
export const privateCommitText = ({ id }: Pick<Request, "id">): CommitText =>
  formatCommitText(`Countersign request ${id}`, [requestTrailer(id)]);

export function buildCommitText(request: Request): CommitText {
  const { id, plan, reason, requester } = request;
  const approvers = activeVotes(request).filter(({ choice }) => choice === "approve");
  const breakGlass = activeBreakGlassUse(request);
  const trailers = [
    `Requested-by: ${neutralize(formatRequester(requester), 100)}`,
    ...approvers.map(({ voter }) => `Approved-by: ${neutralize(voter.name, 100)}`),
    ...(breakGlass === null ? [] : [`Break-glass-by: ${neutralize(breakGlass.by.name, 100)}`]),
    ...(request.undoes === undefined ? [] : [`Automatic-undo-of: ${request.undoes.request}`]),
    requestTrailer(id),
  ];
  return formatCommitText(neutralize(plan.title, 200), [
    ...(reason === null ? [] : [`Reason: ${neutralize(reason, 500)}`, ""]),
    ...trailers,
  ]);
}

function formatCommitText(title: string, lines: readonly string[]): CommitText {
  return { title, message: [title, "", ...lines, ""].join("\n"), body: ["```", ...lines, "```"].join("\n") };
}

/** The special characters of `[skip ci]`, `***NO_CI***`, mentions, references, HTML and code fences. */
const specialCharacters = /[[\]*@#<>&`]|[!%$~](?=[\w"])/g;
/** The offset from a printable ASCII character to its full-width form, which reads the same but triggers nothing on a host. */
const fullWidthOffset = 0xfee0;
/** These words close an issue that follows as an address, `GH-1` or a Jira key. */
const closingKeywords = /\b(?:clos|fix|resolv|implement|reopen)(?:e|es|ed|s|ing)?\b(?=:?\s*(?:issues?\s+)?\S*\d)/gi;

/**
 * Flattens the text to one line, so that it can't start a quick action or a trailer. Each line of a message begins with
 * the bot's own word.
 */
function neutralize(text: string, maxLength: number): string {
  return visible(oneLine(text, maxLength))
    .replace(specialCharacters, (sign) => String.fromCharCode(sign.charCodeAt(0) + fullWidthOffset))
    .replace(closingKeywords, "“$&”")
    .replace(/(skip-checks|request-checks):/gi, "$1：");
}
