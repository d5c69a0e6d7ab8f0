// Builds the private message for a vote that needs a fresh sign-in, with the link and the code to compare.
import { newMatchCode } from "../../core/ids.ts";
import { bold, code, type Message, message, time } from "../../core/messages/message.ts";
import type { Request } from "../../core/records/request.ts";
import { refuse } from "../../core/refusal.ts";
import type { StepUpOffer } from "../deps.ts";
import type { SignInDeps } from "./deps.ts";
import type { SignInFlow } from "./flow.ts";

export function stepUpOffer(deps: SignInDeps, flow: SignInFlow): StepUpOffer {
  return async ({ voter, request, input, demands: required }) => {
    // A rule may ask for a fresh sign-in without saying how fresh.
    const demands = required ?? { maxAgeMs: deps.config.stepUpFreshForMs, acr: [], amr: [] };
    if (demands.impossible === true)
      return refuse(
        "step-up-required",
        `Nobody can approve ${request.id}: its rules ask for sign-ins that exclude each other.`,
        "The admin of the bot must change the rules. See them: `/ops policy`",
      );
    const matchCode = newMatchCode(deps.random);
    const purpose = { kind: "vote", input, digest: request.plan.digest, matchCode, demands } as const;
    const { url, expiresAt } = await flow.begin({ account: voter.account, name: voter.name, purpose });
    return offerMessage(request, { url, expiresAt, matchCode, provider: deps.providers.company.title });
  };
}

interface Offer {
  readonly url: string;
  readonly expiresAt: number;
  readonly matchCode: string;
  readonly provider: string;
}

function offerMessage(request: Request, { url, expiresAt, matchCode, provider }: Offer): Message {
  return message(`Not approved yet: sign in to approve ${request.id}`, [
    {
      kind: "text",
      icon: "lock",
      text: [bold("Not approved yet."), " To approve ", code(request.id), `, sign in at ${provider}.`],
    },
    { kind: "text", text: ["You approve: ", bold(request.plan.title)] },
    { kind: "text", text: ["Match code: ", bold(matchCode)] },
    {
      kind: "text",
      text: [
        { kind: "link", url, text: `Sign in and approve ${request.id}` },
        ". The link works once, until ",
        time(expiresAt),
        ".",
      ],
    },
    {
      kind: "text",
      icon: "warn",
      text: [
        "The page must show the same code. If it does not, stop and tell your security team. Do not share the link.",
      ],
    },
  ]);
}
