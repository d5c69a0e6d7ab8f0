// Writes a policy question to the audit log and reads it back, so that another policy can be asked the same.
import { type JsonObject, mapAt, textAt } from "../../core/json/json.ts";
import type { Question } from "../../core/policy/policy.ts";

/** Manifests are not part of a question (see `buildQuestion`), so it holds no content that people submit. */
export function recordedQuestion(question: Question): JsonObject {
  return question as unknown as JsonObject;
}

/** Returns null for old audit records without a question, and for anything that is not a question. */
export function parseRecordedQuestion(details: JsonObject): Question | null {
  const question = mapAt(details, "question");
  const isQuestion =
    textAt(question, "verb") !== "" &&
    textAt(question, "who", "userId") !== "" &&
    Array.isArray(question.places) &&
    Array.isArray(question.risks) &&
    typeof question.now === "number";
  return isQuestion ? (question as unknown as Question) : null;
}
