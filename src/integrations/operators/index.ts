// Assembles the operators integration from the verbs for operators and for their resources.
import type { NatsSystem } from "../system/over-nats.ts";
import { applyResource } from "./apply-resource.ts";
import { applyOperator, deleteOperator } from "./change-operator.ts";
import { createResource, editResource } from "./create-resource.ts";
import { getOperator } from "./get-operator.ts";
import { getResource } from "./get-resource.ts";
import { deleteResource, rerunResource, stopResource } from "./on-resource.ts";
import { withWorkspace } from "./params.ts";
import { system } from "./system.ts";

const readAliases = (kind: string) => ({ words: [`get ${kind}`, `get ${kind}s`, `describe ${kind}`] });

export const operators: NatsSystem = {
  ...system,
  verbs: [
    { ...getOperator, alsoTyped: readAliases("operator") },
    { ...applyOperator, alsoTyped: { applyOf: "operator" } },
    deleteOperator,
    { ...getResource, alsoTyped: readAliases("resource"), settle: withWorkspace },
    { ...applyResource, alsoTyped: { applyOf: "resource" } },
    createResource,
    editResource,
    rerunResource,
    stopResource,
    deleteResource,
  ],
};
