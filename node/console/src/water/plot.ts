// Draws a curve with uPlot, in the colours and the type size of the page at that moment.

import uPlot from 'uplot';
import 'uplot/dist/uPlot.min.css';

import type { AlarmLevel } from '../contract';
import { dateAndTime } from '../words/time';
import { valueRange, type Curve, type Point } from './curve';
import { DAY_MS } from './readings';

export interface LimitLine {
  label: string;
  value: number;
  alarm: AlarmLevel | null;
}

export interface Drawing {
  curve: Curve;
  limits: LimitLine[];
  fitsAllLimits: boolean;
  /** Called with the time under the pointer. */
  onpoint: (atMs: number | null) => void;
}

/** A plot's canvas, in device pixels. */
class Canvas {
  readonly ctx: CanvasRenderingContext2D;
  /** One CSS pixel at the root size of 14 px; on a wall it grows with the text. */
  readonly px: number;

  constructor(readonly plot: uPlot, readonly style: CSSStyleDeclaration) {
    this.ctx = plot.ctx;
    this.px = (parseFloat(style.fontSize) / 14) * uPlot.pxRatio;
  }

  x = (ms: number) => this.plot.valToPos(ms, 'x', true);
  y = (value: number) => this.plot.valToPos(value, 'y', true);

  use(colour: string, width = 1, dash: number[] = []) {
    this.ctx.fillStyle = this.ctx.strokeStyle = this.style.getPropertyValue(colour);
    this.ctx.lineWidth = width * this.px;
    this.ctx.setLineDash(dash.map((length) => length * this.px));
  }

  path(corners: number[][]) {
    this.ctx.beginPath();
    for (const [x = 0, y = 0] of corners) this.ctx.lineTo(x, y);
  }

  /** A shape at a point; at the edge if the point is off the scale. */
  shape([ms, value]: Point, corners: number[][]) {
    const { top, height } = this.plot.bbox;
    const [x, y] = [this.x(ms), Math.max(top, Math.min(top + height, this.y(value)))];
    this.path(corners.map(([dx = 0, dy = 0]) => [x + dx * this.px, y + dy * this.px]));
  }
}

const DOT = [[-2, -2], [2, -2], [2, 2], [-2, 2]];
const DIAMOND = [[0, -6], [6, 0], [0, 6], [-6, 0]];
const POINTER = [[0, -2], [6, -12], [-6, -12]];
const CROSS = [[-5, -5], [5, 5], [0, 0], [-5, 5], [5, -5]];

/** A bar of no height is still drawn, so that "no rain" differs from "no readings". */
function drawBars(canvas: Canvas, { bars }: Curve) {
  const { ctx, px, plot: { bbox } } = canvas;
  canvas.use('--ink-2');
  for (const [from, until, least, most] of bars) {
    const left = Math.max(canvas.x(from), bbox.left);
    const width = Math.min(canvas.x(until), bbox.left + bbox.width) - left;
    const height = Math.max(canvas.y(least) - canvas.y(most), 2 * px);
    const drawn = width > 4 * px ? width - px : Math.max(width, 1.5 * px);
    if (width > 0) ctx.fillRect(left, canvas.y(least) - height, drawn, height);
  }
}

function drawPoints(canvas: Canvas, { runs, forecast, typed, marked, peak }: Curve) {
  const fill = (colour: string, points: Point[], corners: number[][]) => {
    canvas.use(colour);
    for (const one of points) {
      canvas.shape(one, corners);
      canvas.ctx.fill();
    }
  };
  fill('--ink', runs.filter((run) => run.length === 1).flat(), DOT);
  fill('--ink-2', forecast, DOT);
  fill('--ink', peak ? [peak] : [], POINTER);
  // The rim keeps a typed reading visible on a bar.
  fill('--panel', typed, DIAMOND.map((corner) => corner.map((length) => length * 1.3)));
  fill('--ink', typed, DIAMOND);
  canvas.use('--fault', 2);
  for (const one of marked) {
    canvas.shape(one, CROSS);
    canvas.ctx.stroke();
  }
}

function drawLimits(canvas: Canvas, limits: LimitLine[]) {
  const { ctx, px, style, plot: { bbox: { left, top, width, height } } } = canvas;
  const lines = limits.map((one) => ({ ...one, y: canvas.y(one.value) }))
    .filter(({ y }) => y >= top && y <= top + height).sort((a, b) => a.y - b.y);
  Object.assign(ctx, { font: `${14 * px}px ${style.fontFamily}`, textAlign: 'left', textBaseline: 'bottom' });
  // The names of limits that lie close together stand one below the other, and no line strikes one.
  const besideNames = new Path2D();
  besideNames.rect(0, 0, ctx.canvas.width, ctx.canvas.height);
  let baseline = top - 4 * px;
  for (const { y, label } of lines) {
    baseline = Math.max(y - 2 * px, baseline + 17 * px);
    const nameWidth = ctx.measureText(label).width;
    besideNames.rect(left + 3 * px, baseline - 15 * px, nameWidth + 6 * px, 15 * px);
    canvas.use('--panel', 3);
    ctx.strokeText(label, left + 6 * px, baseline);
    canvas.use('--ink');
    ctx.fillText(label, left + 6 * px, baseline);
  }
  ctx.save();
  ctx.clip(besideNames, 'evenodd');
  for (const { y, alarm } of lines) {
    canvas.use(alarm === null ? '--line-2' : `--level-${alarm}`, 1.5);
    canvas.path([[left, y], [left + width, y]]);
    ctx.stroke();
  }
  ctx.restore();
}

function tick(ms: number, stepMs: number): string {
  const text = dateAndTime(ms);
  if (stepMs >= 28 * DAY_MS) return text.slice(0, 7);
  const time = text.slice(11, 16);
  return stepMs >= DAY_MS || time === '00:00' ? text.slice(5, 10) : time;
}

function axes(style: CSSStyleDeclaration): uPlot.Axis[] {
  const em = parseFloat(style.fontSize);
  const lines = { stroke: style.getPropertyValue('--line'), width: 1 };
  const common = {
    font: `${Math.round(em)}px ${style.fontFamily}`, stroke: style.getPropertyValue('--ink-2'),
    grid: lines, ticks: { ...lines, size: 4 },
  };
  return [
    {
      ...common, size: 2.2 * em, space: 4.6 * em,
      values: (_plot, ticks, _axis, _space, step) => ticks.map((ms) => tick(ms, step)),
    },
    {
      ...common, size: 4.4 * em, space: 2.4 * em,
      values: (_plot, ticks, _axis, _space, step) => (
        ticks.map((value) => value.toFixed(String(step).split('.')[1]?.length ?? 0))
      ),
    },
  ];
}

/** uPlot breaks a line at a `null`. */
function columns(runs: Point[][]): uPlot.AlignedData {
  const points = runs.flatMap((run) => [...run, [(run.at(-1)?.[0] ?? 0) + 0.5, null] as const]);
  return [points.map(([ms]) => ms), points.map(([, value]) => value)];
}

export function draw(target: HTMLElement, { curve, limits, fitsAllLimits, onpoint }: Drawing): uPlot {
  const style = getComputedStyle(target);
  const px = parseFloat(style.fontSize) / 14;
  const untilMs = Math.max(curve.nowMs, curve.forecast.at(-1)?.[0] ?? 0);
  const range = valueRange(curve, limits, fitsAllLimits);
  const line = (colour: string, dash: number[] = []) => (
    { stroke: style.getPropertyValue(colour), width: 2 * px, dash, points: { show: false } }
  );
  const overlay = (plot: uPlot) => {
    const canvas = new Canvas(plot, style);
    plot.ctx.save();
    drawBars(canvas, curve);
    drawLimits(canvas, limits);
    drawPoints(canvas, curve);
    plot.ctx.restore();
  };
  // uPlot draws no axes without data, and bars are not among its series.
  const frame: uPlot.AlignedData = [[curve.fromMs, untilMs], range];
  return new uPlot({
    width: target.clientWidth, height: target.clientHeight, ms: 1, legend: { show: false },
    padding: [10 * px, 22 * px, 0, 0],
    cursor: { y: false, points: { show: false }, drag: { x: false, y: false } },
    scales: { x: { range: [curve.fromMs, untilMs] }, y: { range } },
    axes: axes(style),
    series: [
      {}, line('--ink'), line('--ink-2', [7, 5].map((length) => length * px * uPlot.pxRatio)),
      { paths: () => null, points: { show: false } },
    ],
    hooks: {
      draw: [overlay],
      setCursor: [(plot) => {
        const left = plot.cursor.left ?? -1;
        onpoint(left < 0 ? null : plot.posToVal(left, 'x'));
      }],
    },
  }, uPlot.join([columns(curve.runs), columns(curve.forecast.length > 0 ? [curve.forecast] : []), frame]), target);
}
