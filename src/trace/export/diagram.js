// Makes a space-time diagram react to the pointer. An event knows another one if its vector contains at least that event's number.
// Returns a function that marks a time, given in microseconds, and scrolls the host of the shadow root to it.
function markDiagram(root,{dots:D,scale}){
const svg=root.querySelector('svg'),told=root.querySelector('#told'),hint=told.textContent;
const dots=[...svg.querySelectorAll('.events')],ways=[...svg.querySelectorAll('.message')];
const knows=(a,b)=>D[a].known[D[b].node]>=D[b].first;
function mark(here){
  const past=i=>knows(here,i),future=i=>knows(i,here);
  svg.classList.add('chosen');
  dots.forEach((g,i)=>g.setAttribute('class','events '+(i===here?'here':past(i)?'past':future(i)?'future':'')));
  ways.forEach(g=>{const s=+g.dataset.s,r=+g.dataset.r;
    const p=r>=0&&s>=0&&past(r),f=s>=0&&(s===here||future(s));
    g.setAttribute('class','message '+(p?'past':f?'future':''))});
  told.textContent=D[here].text;
}
function clear(){svg.classList.remove('chosen');dots.forEach(g=>g.setAttribute('class','events'));
  ways.forEach(g=>g.setAttribute('class','message'));told.textContent=hint}
dots.forEach((g,i)=>{g.addEventListener('mouseenter',()=>mark(i));g.addEventListener('mouseleave',clear)});
function shape(name,attributes,...children){
  const made=document.createElementNS(svg.namespaceURI,name);
  for(const key in attributes)made.setAttribute(key,attributes[key]);
  made.append(...children);
  return made;
}
// A copy of the names lies on top of them, and stays in view while the lanes scroll.
const width=svg.width.baseVal.value,names=[...svg.querySelectorAll('.name')].map(name=>name.cloneNode(true));
const paper=shape('rect',{y:54,width,height:26,fill:'#fff'});
svg.before(shape('svg',{id:'names',width,height:26,viewBox:`0 54 ${width} 26`,'aria-hidden':true},paper,...names));
function heightOf(time){
  const next=scale.findIndex(point=>point[0]>time);
  if(next<=0)return Number(scale.at(next)[1]);
  const [[begin,top],[end,bottom]]=scale.slice(next-1,next+1);
  return Number(top)+(bottom-top)*(time-begin)/(end-begin);
}
return (time,label)=>{
  const y=heightOf(time),tag=shape('rect',{x:2,y:-10,width:label.length*6.7+10,height:20,rx:4});
  svg.querySelectorAll('#now,#line').forEach(old=>old.remove());
  // The line lies below the events and their labels, and its tag replaces the times near it.
  svg.querySelectorAll('.axis').forEach(tick=>tick.style.visibility=Math.abs(tick.getAttribute('y')-4-y)<16?'hidden':'');
  svg.querySelector('.lane')?.before(shape('path',{id:'line',d:`M0 ${y}H${width}`}));
  svg.append(shape('g',{id:'now',transform:`translate(0 ${y})`},tag,shape('text',{x:7,y:4},label)));
  root.host.scrollTop=y-root.host.clientHeight/2;
};
}
