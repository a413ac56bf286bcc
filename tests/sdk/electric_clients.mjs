// What applications do with Electric's client, TanStack DB and Standard Webhooks: node electric_clients.mjs SCENARIO URL...
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { Shape, ShapeStream } from "@electric-sql/client";
import { createCollection } from "@tanstack/db";
import { electricCollectionOptions } from "@tanstack/electric-db-collection";
import { Webhook } from "standardwebhooks";

const PATIENCE_MS = 60_000;
const [scenario, ...nodes] = process.argv.slice(2);
const url = `${nodes[0]}/v1/shape`;
let requests = 0;

// As behind a load balancer, each request goes to another node.
const fetchClient = (target, options) =>
	fetch(target.replace(nodes[0], nodes[requests++ % nodes.length]), options);

async function send(method, path, body) {
	const response = await fetchClient(nodes[0] + path, {
		method,
		body: JSON.stringify(body),
		headers: { "Content-Type": "application/json" },
	});
	assert.equal(response.status, 200, await response.clone().text());
	return response.json();
}

async function write(sql, ...params) {
	return (
		await send("POST", "/v1/transactions", { statements: [{ sql, params }] })
	).index;
}

async function until(look, expected) {
	const deadline = Date.now() + PATIENCE_MS;
	while (!isDeepStrictEqual(look(), expected) && Date.now() < deadline)
		await sleep(5);
	assert.deepEqual(look(), expected);
}

async function followShape(table, options) {
	await write(
		`CREATE TABLE ${table} (id INTEGER PRIMARY KEY, list TEXT, done BOOLEAN, big BIGINT NOT NULL, tags JSON)`,
	);
	await write(
		`INSERT INTO ${table} VALUES (1, 'a', 0, 9007199254740993, '["x"]'), (2, 'b', 1, -1, 'no JSON')`,
	);
	const params = { table, where: "list = $1", params: ["a"] };
	const shape = new Shape(
		new ShapeStream({ url, params, fetchClient, ...options }),
	);
	const first = {
		id: 1,
		list: "a",
		done: false,
		big: 9007199254740993n,
		tags: ["x"],
	};
	const second = { id: 2, list: "a", done: true, big: -1n, tags: "no JSON" };
	assert.deepEqual(await shape.rows, [first]);
	await write(`UPDATE ${table} SET list = 'a'`);
	await until(() => shape.currentRows, [first, second]);
	await write(`UPDATE ${table} SET list = 'c' WHERE id = 1`);
	await write(`UPDATE ${table} SET id = 3, done = 0 WHERE id = 2`);
	await until(() => shape.currentRows, [{ ...second, id: 3, done: false }]);
	const handle = shape.handle;
	await write(`ALTER TABLE ${table} ADD COLUMN price REAL DEFAULT 1.5`);
	await until(
		() => shape.currentRows,
		[{ ...second, id: 3, done: false, price: 1.5 }],
	);
	assert.notEqual(shape.handle, handle);
	await write(`WITH RECURSIVE n(i) AS (SELECT 10 UNION ALL SELECT i + 1 FROM n WHERE i < 3008)
               INSERT INTO ${table} (id, list, big, tags) SELECT i, 'a', i, json_array(hex(randomblob(1000))) FROM n`);
	await until(() => shape.currentRows.length, 3000);
	const late = new Shape(
		new ShapeStream({ url, params: { table, columns: ["id", "big"] } }),
	);
	assert.equal((await late.rows).length, 3001);
}

async function tanstack() {
	await write(
		"CREATE TABLE todos (id INTEGER PRIMARY KEY, title TEXT NOT NULL, done BOOLEAN NOT NULL DEFAULT false)",
	);
	const early = await write(
		"INSERT INTO todos (id, title) VALUES (1, 'first')",
	);
	const saving =
		(save) =>
		async ({ transaction }) => ({
			txid: await save(transaction.mutations[0]),
			timeout: PATIENCE_MS,
		});
	const open = () =>
		createCollection(
			electricCollectionOptions({
				shapeOptions: { url, params: { table: "todos" }, fetchClient },
				getKey: (todo) => todo.id,
				onInsert: saving(({ modified }) =>
					write(
						"INSERT INTO todos VALUES (?, ?, ?)",
						modified.id,
						modified.title,
						modified.done,
					),
				),
				onUpdate: saving(({ key, modified }) =>
					write("UPDATE todos SET done = ? WHERE id = ?", modified.done, key),
				),
				onDelete: saving(({ key }) =>
					write("DELETE FROM todos WHERE id = ?", key),
				),
			}),
		);
	const [mine, theirs] = [open(), open()];
	const both = () =>
		[mine, theirs].map((todos) =>
			todos.toArray.map(({ id, title, done }) => [id, title, done]),
		);
	await Promise.all([mine.preload(), theirs.preload()]);
	await mine.utils.awaitTxId(early);
	await mine.insert({ id: 2, title: "second", done: false }).isPersisted
		.promise;
	await mine.update(2, (todo) => Object.assign(todo, { done: true }))
		.isPersisted.promise;
	await theirs.delete(1).isPersisted.promise;
	await until(both, Array(2).fill([[2, "second", true]]));
	await write("ALTER TABLE todos ADD COLUMN note");
	await mine.utils.awaitTxId(
		await write("UPDATE todos SET title = 'renamed'"),
		PATIENCE_MS,
	);
	await until(both, Array(2).fill([[2, "renamed", true]]));
}

async function webhooks() {
	const received = [];
	const receiver = createServer(async (request, response) => {
		received.push([await text(request), request.headers]);
		response.end();
	});
	await once(receiver.listen(0, "127.0.0.1"), "listening");
	await write("CREATE TABLE orders (id INTEGER PRIMARY KEY, item TEXT)");
	const target = `http://127.0.0.1:${receiver.address().port}`;
	const { secret } = await send("PUT", "/v1/webhooks/orders", {
		url: target,
		tables: ["orders"],
	});
	await write("INSERT INTO orders VALUES (1, 'Käse')");
	await until(() => received.length > 0, true);
	const [body, headers] = received[0];
	assert.deepEqual(
		new Webhook(secret).verify(body, headers).data.changes[0].after,
		{ id: 1, item: "Käse" },
	);
	assert.throws(() => new Webhook(secret).verify(`${body} `, headers));
}

await {
	polling: () => followShape("polled", {}),
	events: () => followShape("streamed", { liveSse: true }),
	tanstack,
	webhooks,
}[scenario]();
console.log("done");
process.exit(0);
