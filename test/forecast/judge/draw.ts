// Draws one change of an application: the deletion of an object, or another value for one field of its schema.
import { at, type Json, type JsonObject, listAt, mapAt, textAt } from "../../../src/core/json/json.ts";
import type { SeededRandom } from "../../faults/history/random.ts";
import { createAim, hasDependents, type Start } from "./aim.ts";
import { controllersOf, kindOf, nameOf, nodeOf, ofKind, type State } from "./objects.ts";
import { type Field, fieldAt, type Schemas } from "./schema.ts";
import { createSource, fieldName, invent, inventEntry, type Path, pickProperty, type Source } from "./values.ts";

export interface Edit {
  readonly path: Path;
  /** Absent: the field is removed. */
  readonly value?: Json;
}

export type Change =
  | { readonly kind: "delete"; readonly target: JsonObject; readonly propagation: string }
  | { readonly kind: "edit"; readonly target: JsonObject; readonly edit: Edit };

/** `blind` draws from all objects and fields. `aimed` starts where harm is likely. */
export type Aim = "blind" | "aimed";

/** Returns a function that draws again and again, since the server refuses most of what is drawn. */
export function createDraw(random: SeededRandom, schemas: Schemas, all: State, aim: Aim): () => Change {
  // The copy of a lease is not kept current.
  const state = all.filter((object) => kindOf(object) !== "Lease");
  const objects = sortStably(state).filter((object) => kindOf(object) !== "EndpointSlice");
  const written = objects.filter((object) => controllersOf(state, object).length === 0);
  const source = createSource(random, written);
  const isDeletion = random.often(aim === "blind" ? 0.1 : 0.45);
  const pickAim = createAim(random, schemas, state, written);

  return () => {
    if (isDeletion) {
      const target = random.pick(aim === "blind" ? objects : objects.filter((one) => hasDependents(state, one)));
      const propagation = random.pick(["Background", "Background", "Background", "Background", "Foreground", "Orphan"]);
      return { kind: "delete", target, propagation };
    }

    const { target, path } = aim === "blind" ? pickObject(random, schemas, objects) : pickAim();
    const field = fieldAt(schemas.get(kindOf(target)), path);
    if (field === undefined) throw new Error(`The schema of ${kindOf(target)} has no ${path.join(".")}.`);
    return { kind: "edit", target, edit: walk(source, field, target, path) };
  };
}

/** The names of most pods are random, and two pods of one owner on one node are alike. */
function sortStably(state: State): State {
  const keyOf = (object: JsonObject): string => {
    const isNumbered = controllersOf(state, object).map(kindOf)[0] === "StatefulSet";
    const name = (!isNumbered && textAt(object, "metadata", "generateName")) || nameOf(object);
    return `${kindOf(object)}/${name}/${nodeOf(object)}`;
  };
  return state.toSorted((a, b) => keyOf(a).localeCompare(keyOf(b)));
}

function pickObject(random: SeededRandom, schemas: Schemas, objects: State): Start {
  const properties = new Map([...schemas].filter(([kind]) => ofKind(objects, kind).length > 0));
  const [kind] = pickProperty(random, { properties });
  return { target: random.pick(ofKind(objects, kind)), path: [] };
}

/** Goes down the schema, beside the object, until it sets or removes one field. */
function walk(source: Source, field: Field, target: JsonObject, path: Path): Edit {
  const { random } = source;
  const present = at(target, ...path);
  if (present === undefined) return { path, value: invent(source, field, fieldName(path)) };
  if (path.length > 1 && random.often(0.12)) return { path };

  if (field.properties.size > 0) {
    const [name, inner] = pickProperty(random, field);
    return walk(source, inner, target, [...path, name]);
  }
  if (field.item === undefined) return { path, value: invent(source, field, fieldName(path)) };

  const keys: Path = field.type === "array" ? [...listAt(present).keys()] : Object.keys(mapAt(present));
  if (keys.length > 0 && random.often(0.6)) return walk(source, field.item, target, [...path, random.pick(keys)]);
  if (field.type === "array") return walk(source, field.item, target, [...path, keys.length]);

  const [key, value] = inventEntry(source, field, fieldName(path));
  return { path: [...path, key], value };
}
