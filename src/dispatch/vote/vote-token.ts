// Creates and checks the token that ties a vote form to one person, request version, digest and choice.
import { createHmac, timingSafeEqual } from "node:crypto";
import type { Request } from "../../core/records/request.ts";
import { minuteMs } from "../../core/time/duration.ts";

export interface TokenSubject {
  readonly request: Request;
  readonly choice: "approve" | "deny" | "break-glass";
  readonly userId: string;
}

/** A form left open longer than this must be opened again. */
const validMs = 30 * minuteMs;

/**
 * Proves that the server rendered the form. It is `issuedAt.mac`, under the request's nonce, which never leaves the
 * store.
 */
export function voteToken(subject: TokenSubject, issuedAt: number): string {
  return `${issuedAt}.${mac(subject, issuedAt)}`;
}

export function isVoteToken(token: string, subject: TokenSubject, now: number): boolean {
  const dot = token.indexOf(".");
  const issuedAt = Number(token.slice(0, dot));
  if (dot < 1 || !Number.isSafeInteger(issuedAt) || issuedAt > now + 1_000 || now - issuedAt > validMs) return false;
  const given = Buffer.from(token.slice(dot + 1));
  const expected = Buffer.from(mac(subject, issuedAt));
  return given.length === expected.length && timingSafeEqual(given, expected);
}

function mac({ request, choice, userId }: TokenSubject, issuedAt: number): string {
  const content = [request.id, request.version, request.plan.digest, choice, userId, issuedAt].join("\n");
  return createHmac("sha256", request.nonce).update(content).digest("base64url");
}

/**
 * Proves that the server showed a button for this version to this person. It goes only where the bot's token can't read:
 * App Home, forms, and answers that one person sees.
 */
export function buttonToken({ id, version, nonce }: Request, userId: string): string {
  return createHmac("sha256", nonce).update(["button", id, version, userId].join("\n")).digest("hex").slice(0, 32);
}

export function isButtonToken(token: string, request: Request, userId: string): boolean {
  const [given, expected] = [Buffer.from(token), Buffer.from(buttonToken(request, userId))];
  return given.length === expected.length && timingSafeEqual(given, expected);
}
