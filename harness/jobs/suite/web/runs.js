/* global document */
// The page of all runs and nights. It draws fifty rows at a time, so that ten thousand runs are filtered as fast as one
// types.
"use strict";
(() => {
  const ROWS_FIRST = 50;
  const ROWS_MORE = 500;
  const NIGHTS_SHOWN = 60;
  const GROUPS_SHOWN = 12;
  const data = (id) => JSON.parse(document.getElementById(id).textContent);
  const single = data("runs").slice(0, -1); // The last element only closes the list.
  const { nights, attempts, failures, written } = data("nights");

  function make(tag, attributes = {}, ...children) {
    const element = document.createElement(tag);
    for (const [name, value] of Object.entries(attributes)) {
      if (value !== undefined && value !== false) {
        element.setAttribute(name, value === true ? "" : value);
      }
    }
    element.append(...children);
    return element;
  }

  const drawing = (tag, attributes, text = "") => {
    const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
    for (const [name, value] of Object.entries(attributes)) {
      element.setAttribute(name, value);
    }
    element.textContent = text;
    return element;
  };

  const two = (number) => String(number).padStart(2, "0");
  const day = (time) => {
    const at = new Date(time);
    return `${at.getUTCFullYear()}-${two(at.getUTCMonth() + 1)}-${two(at.getUTCDate())}`;
  };
  const moment = (time) => `${day(time)} ${two(new Date(time).getUTCHours())}:${two(new Date(time).getUTCMinutes())}`;
  const rounded = (number) => (number > 0 ? String(number < 10 ? Number(number.toFixed(1)) : Math.round(number)) : "");
  const milliseconds = (time) => (time >= 0 ? `${(time / 1000).toFixed(2)} s` : "");

  // A suite whose process was killed could not say so.
  const SILENT_MS = 600000;
  const stateOf = (night) => {
    if (night.state !== "running") {
      return night.verdict || night.state;
    }
    return Date.now() - night.heartbeat > SILENT_MS ? "interrupted" : "running";
  };

  // Folders may have any name; it stays one in an address.
  const address = (path) => path && `./${path.split("/").map(encodeURIComponent).join("/")}`;
  const byId = new Map(nights.map((night) => [night.id, night]));
  const runs = [
    ...single.map(([folder, time, name, verdict, what, version, seed, ops, recovery, seconds, page]) => ({
      time, name, verdict, what, version, ops, recovery, seconds, seeds: `${seed}`, suite: "",
      link: address(page && `${folder}/${page}`),
    })),
    ...attempts.map(([suite, name, time, verdict, what, version, seed, seeds, ops, recovery, seconds, link]) => ({
      time, name, verdict, what, version, ops, recovery, seconds, link: address(link),
      seeds: seeds > 1 ? `${seed} and ${seeds - 1} more` : `${seed}`,
      suite: byId.get(suite)?.name ?? "",
    })),
  ].sort((a, b) => b.time - a.time);
  const textOf = (run) => {
    run.text ??= `${run.name} ${run.verdict} ${run.what} ${run.version} ${run.seeds} ${run.suite} ${moment(run.time)}`.toLowerCase();
    return run.text;
  };

  const main = document.querySelector("main");
  main.append(
    make("h1", {}, `${runs.length} runs and ${nights.length} suite runs`),
    make("p", { class: "dim" }, `written ${moment(written)} UTC; times are UTC`),
  );

  // Nights of one suite: its failures, night by night, and what became of verdicts, throughput and recovery.
  const names = [...new Set(nights.map((night) => night.name))];
  const about = make("section");
  const choice = make("select", { "aria-label": "suite" }, ...names.map((name) => make("option", {}, name)));

  function grid(shown) {
    const newest = shown.toReversed();
    const position = new Map(newest.map((night, index) => [night.id, index]));
    const rows = failures
      .map(({ signature, counts }) => {
        const cells = newest.map(() => 0);
        for (const [suite, count] of counts) {
          if (position.has(suite)) {
            cells[position.get(suite)] = count;
          }
        }
        return { signature, cells, last: cells.findIndex((count) => count > 0) };
      })
      .filter((row) => row.last >= 0)
      .sort((a, b) => a.last - b.last);
    if (rows.length === 0) {
      return make("p", {}, "There were no failures.");
    }
    const head = make("tr", {}, make("th", {}, "failure"));
    for (const night of newest) {
      const label = day(night.started).slice(5);
      const title = `${moment(night.started)}: ${stateOf(night)}, ${night.version}`;
      head.append(make("th", { title }, night.page ? make("a", { href: address(night.page) }, label) : label));
    }
    const body = make("tbody");
    const draw = (some) => body.append(...some.map((row) =>
      make("tr", {}, make("th", {}, row.signature),
        ...row.cells.map((count) => make("td", { class: count > 0 ? "bad" : false }, count > 0 ? String(count) : "")))));
    draw(rows.slice(0, GROUPS_SHOWN));
    const table = make("div", { class: "scroll" }, make("table", { class: "grid" }, make("thead", {}, head), body));
    if (rows.length <= GROUPS_SHOWN) {
      return table;
    }
    const rest = make("button", { type: "button" }, `Show ${rows.length - GROUPS_SHOWN} more`);
    rest.addEventListener("click", () => {
      draw(rows.slice(GROUPS_SHOWN));
      rest.remove();
    });
    return make("div", {}, table, rest);
  }

  const WIDTH = 440;
  const HEIGHT = 120;
  const LEFT = 44;
  const TOP = 12;
  const FOOT = 16;
  const frame = (title, shown) => {
    const picture = drawing("svg", { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, width: WIDTH, height: HEIGHT, role: "img", "aria-label": title });
    picture.append(
      drawing("line", { x1: LEFT, x2: WIDTH, y1: HEIGHT - FOOT, y2: HEIGHT - FOOT }),
      drawing("text", { x: LEFT, y: HEIGHT - 3 }, day(shown[0].started).slice(5)),
      drawing("text", { x: WIDTH, y: HEIGHT - 3, "text-anchor": "end" }, day(shown.at(-1).started).slice(5)),
    );
    return picture;
  };
  const figure = (title, picture) => make("figure", {}, make("figcaption", {}, title), picture);

  function verdicts(shown) {
    const picture = frame("cells by verdict", shown);
    const width = (WIDTH - LEFT) / shown.length;
    const high = HEIGHT - TOP - FOOT;
    for (const [index, night] of shown.entries()) {
      const total = Object.values(night.cells).reduce((sum, count) => sum + count, 0) || 1;
      let y = HEIGHT - FOOT;
      for (const verdict of ["valid", "not_run", "pending", "unknown", "void", "invalid"]) {
        const part = ((night.cells[verdict] ?? 0) / total) * high;
        y -= part;
        const bar = drawing("rect", { class: verdict, x: LEFT + index * width, y, width: Math.max(1, width - 1), height: part });
        bar.append(drawing("title", {}, `${moment(night.started)}: ${night.cells[verdict] ?? 0} ${verdict.replace("_", " ")}`));
        picture.append(bar);
      }
    }
    return figure("Cells by verdict", picture);
  }

  function line(title, shown, value, inWords) {
    const points = shown.map((night, index) => [index, value(night)]).filter(([, amount]) => amount > 0);
    if (points.length === 0) {
      return "";
    }
    const most = Math.max(...points.map(([, amount]) => amount));
    const x = (index) => LEFT + 4 + (index * (WIDTH - LEFT - 8)) / Math.max(1, shown.length - 1);
    const y = (amount) => HEIGHT - FOOT - (amount / most) * (HEIGHT - TOP - FOOT);
    const picture = frame(title, shown);
    picture.append(
      drawing("text", { x: LEFT - 4, y: TOP + 4, "text-anchor": "end" }, inWords(most)),
      drawing("path", { d: points.map(([index, amount], at) => `${at === 0 ? "M" : "L"}${x(index)} ${y(amount)}`).join("") }),
    );
    for (const [index, amount] of points) {
      const dot = drawing("circle", { cx: x(index), cy: y(amount), r: 3 });
      dot.append(drawing("title", {}, `${moment(shown[index].started)}: ${inWords(amount)}`));
      picture.append(dot);
    }
    return figure(title, picture);
  }

  function showSuite() {
    const shown = nights.filter((night) => night.name === choice.value).slice(-NIGHTS_SHOWN);
    const last = shown.at(-1);
    const state = stateOf(last);
    const said = `latest suite run: ${moment(last.started)}, ${last.version}`;
    about.replaceChildren(
      make("p", {}, make("span", { class: `tag ${state}` }, state), " ", last.page ? make("a", { href: address(last.page) }, said) : said),
      grid(shown),
      make("div", { class: "charts" }, verdicts(shown),
        line("Successful operations per second, on real processes", shown, (night) => night.ops, rounded),
        line("Recovery after healing, on real processes", shown, (night) => night.recovery, milliseconds)),
    );
  }
  if (names.length > 0) {
    main.append(make("h2", {}, "Failures by suite run"), make("div", { class: "bar" }, choice), about);
    choice.value = nights.at(-1).name;
    choice.addEventListener("change", showSuite);
    showSuite();
  }

  // Two runs side by side.
  const chosen = [];
  const pair = make("section", { "aria-live": "polite" });
  const facts = [
    ["run", (run) => run.name], ["time", (run) => moment(run.time)], ["suite", (run) => run.suite],
    ["verdict", (run) => run.verdict], ["finding", (run) => run.what], ["version", (run) => run.version],
    ["seed", (run) => run.seeds], ["operations a second", (run) => rounded(run.ops)],
    ["recovery", (run) => milliseconds(run.recovery)], ["length", (run) => `${rounded(run.seconds)} s`],
  ];
  function showPair() {
    pair.replaceChildren();
    if (chosen.length < 2) {
      return;
    }
    const rows = facts.map(([name, value]) => {
      const values = chosen.map(value);
      return make("tr", { class: values[0] === values[1] ? false : "differs" },
        make("th", {}, name), ...values.map((text) => make("td", { class: "what" }, text)));
    });
    const reports = chosen.map((run) =>
      run.link ? make("iframe", { src: run.link, title: `report of ${run.name}` }) : make("p", { class: "dim" }, "No report was kept."));
    pair.append(make("h2", {}, "Comparison"), make("div", { class: "scroll" }, make("table", { class: "facts" }, ...rows)),
      make("div", { class: "pair" }, ...reports));
  }

  // All runs.
  const search = make("input", { type: "search", placeholder: "words, such as partition invalid", "aria-label": "search" });
  const verdict = make("select", { "aria-label": "verdict" }, make("option", { value: "" }, "every verdict"),
    ...["invalid", "void", "unknown", "valid"].map((name) => make("option", {}, name)));
  const suite = make("select", { "aria-label": "suite of the runs" }, make("option", { value: "" }, "all runs"),
    make("option", { value: "-" }, "runs of no suite"), ...names.map((name) => make("option", {}, name)));
  const count = make("span", { class: "dim", "aria-live": "polite" });
  const body = make("tbody");
  const more = make("button", { type: "button" }, "Show more");
  let found = runs;
  let drawn = 0;

  function row(run) {
    const box = make("input", { type: "checkbox", "aria-label": "compare" });
    box.checked = chosen.includes(run);
    box.addEventListener("change", () => {
      if (box.checked) {
        chosen.push(run);
        if (chosen.length > 2) {
          chosen.shift();
          draw();
        }
      } else {
        chosen.splice(chosen.indexOf(run), 1);
      }
      showPair();
    });
    return make("tr", {}, make("td", {}, box), make("td", { class: "when" }, moment(run.time)),
      make("td", {}, make("span", { class: `tag ${run.verdict}` }, run.verdict || "interrupted")),
      make("td", { class: "name" }, run.link ? make("a", { href: run.link }, run.name) : run.name),
      make("td", { class: "what" }, run.what), make("td", { class: "name" }, run.version),
      make("td", { class: "number" }, rounded(run.ops)), make("td", { class: "number" }, milliseconds(run.recovery)));
  }
  function add(number) {
    body.append(...found.slice(drawn, drawn + number).map(row));
    drawn = Math.min(found.length, drawn + number);
    more.hidden = drawn === found.length;
  }
  function draw() {
    const shown = Math.max(ROWS_FIRST, Math.min(drawn, found.length));
    drawn = 0;
    body.replaceChildren();
    add(shown);
  }
  function filter() {
    const words = search.value.toLowerCase().split(/\s+/).filter(Boolean);
    found = runs.filter((run) =>
      (verdict.value === "" || run.verdict === verdict.value) &&
      (suite.value === "" || run.suite === (suite.value === "-" ? "" : suite.value)) &&
      words.every((word) => textOf(run).includes(word)));
    drawn = 0;
    draw();
    count.textContent = `${found.length} of ${runs.length}`;
  }
  search.addEventListener("input", filter);
  verdict.addEventListener("change", filter);
  suite.addEventListener("change", filter);
  more.addEventListener("click", () => add(ROWS_MORE));
  const heads = ["", "time", "verdict", "run", "finding", "version", "operations/s", "recovery"];
  main.append(pair, make("h2", {}, "Runs"), make("div", { class: "bar" }, search, verdict, suite, count),
    make("p", { class: "dim" }, "Select two runs to compare them."),
    make("div", { class: "scroll" }, make("table", { class: "runs" }, make("thead", {}, make("tr", {}, ...heads.map((name) => make("th", {}, name)))), body)),
    more);
  filter();
  // The first letter need not wait for the texts of all runs.
  setTimeout(() => runs.forEach(textOf), 0);
})();
