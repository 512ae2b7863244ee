// Paints shapes and the symbols of marks on a plain canvas, which needs no WebGL.

import { PATHS } from '../parts/Icon.svelte';
import type { Spot } from './crowding';
import { ICONS, moves, type Mark, type Shape } from './marks';
import type { Palette } from './palette';
import { projector, type View, type Xy } from './view';

/** Among more symbols than this, those with nothing to report shrink to dots. */
const FULL_SYMBOLS_MAX = 200;
const LOOKS = {
  unit: { colour: 'line', fill: 0.06, line: 0.5, width: 1 },
  river: { colour: 'water', fill: 0, line: 1, width: 3 },
  flood: { colour: 'quiet', fill: 0.2, line: 0.5, width: 1 },
  chosen: { colour: 'accent', fill: 0.2, line: 0.7, width: 1 },
  area: { colour: 'accent', fill: 0.08, line: 1, width: 2 },
  drawing: { colour: 'accent', fill: 0.08, line: 1, width: 2 },
} as const;

export type MarkLook = Pick<Mark, 'kind' | 'level' | 'isDoubted' | 'isChosen'>;

export class Painter {
  /** `unit` is one pixel at the usual size of text, and more on a wall. */
  constructor(
    private readonly pen: CanvasRenderingContext2D, private readonly colours: Palette,
    private readonly unit: number,
  ) {}

  paint(view: View, shapes: Shape[], spots: Spot<MarkLook>[], pixelRatio: number) {
    const { pen } = this;
    pen.canvas.width = Math.round(view.size[0] * pixelRatio);
    pen.canvas.height = Math.round(view.size[1] * pixelRatio);
    pen.scale(pixelRatio, pixelRatio);
    pen.lineCap = pen.lineJoin = 'round';
    const project = projector(view);
    for (const shape of shapes) this.#shape(shape, project);
    pen.globalAlpha = 1;
    for (const spot of spots) this.#symbol(spot, spots.length > FULL_SYMBOLS_MAX);
    for (const corner of shapes.find(({ kind }) => kind === 'drawing')?.rings[0] ?? []) {
      this.#disc(project(corner), 6, this.colours.panel, this.colours.accent);
    }
  }

  #shape({ kind, rings, level }: Shape, project: (at: Xy) => Xy) {
    const [{ pen }, look] = [this, LOOKS[kind]];
    const path = new Path2D();
    for (const ring of rings) {
      ring.forEach((point, at) => path[at === 0 ? 'moveTo' : 'lineTo'](...project(point)));
      if (kind !== 'river' && kind !== 'drawing') path.closePath();
    }
    pen.fillStyle = pen.strokeStyle = this.colours[level ?? look.colour];
    pen.lineWidth = look.width * this.unit;
    pen.globalAlpha = look.fill;
    pen.fill(path, 'evenodd');
    pen.globalAlpha = look.line;
    pen.stroke(path);
  }

  #disc([x, y]: Xy, radius: number, fill: string, rim: string) {
    const { pen, unit } = this;
    [pen.fillStyle, pen.strokeStyle, pen.lineWidth] = [fill, rim, 2 * unit];
    pen.beginPath();
    pen.arc(x, y, radius * unit, 0, 2 * Math.PI);
    pen.fill();
    pen.stroke();
  }

  #symbol({ mark: { kind, level, isDoubted, isChosen }, pixel }: Spot<MarkLook>, isCrowded: boolean) {
    const { pen, unit, colours } = this;
    const colour = colours[level ?? (isChosen ? 'accent' : isDoubted ? 'fault' : 'ink')];
    const [[x, y], icon] = [pixel, ICONS[kind]];
    const isMoving = moves(kind);
    if (level) this.#disc(pixel, 7, colour, colours.panel);
    else if (kind === 'unit' || (isCrowded && !isMoving && kind !== 'site')) {
      const half = (kind === 'unit' ? 3 : 1.5) * unit;
      pen.fillStyle = isChosen || isDoubted ? colour : colours.quiet;
      pen.fillRect(x - half, y - half, 2 * half, 2 * half);
    } else if (!icon) this.#disc(pixel, kind === 'site' ? 5 : 3, colours.panel, colour);
    else {
      const isSolid = isMoving || isChosen;
      this.#disc(pixel, isSolid ? 10 : 7, isSolid ? colour : colours.panel, colours.panel);
      pen.save();
      pen.transform(0.75 * unit, 0, 0, 0.75 * unit, x - 6 * unit, y - 6 * unit);
      [pen.strokeStyle, pen.lineWidth] = [isSolid ? colours.panel : colours.quiet, 1.6];
      pen.stroke(new Path2D(PATHS[icon]));
      pen.restore();
    }
  }
}
